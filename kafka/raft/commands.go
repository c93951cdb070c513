package raft

import (
	"maps"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/kafka/internal/protocol"
)

// A command is a verb, a space, and a JSON object with sorted keys. Journals store commands, so their form must not
// change:
//
//	send {"key":value}
//	commit {"key":offset,...}
//	poll {"key":offset,...}
//	list {"key":0,...}
const (
	verbSend   = "send"
	verbCommit = "commit"
	verbPoll   = "poll"
	verbList   = "list"
)

func sendCommand(b protocol.Send) []byte {
	command := make([]byte, 0, len(verbSend+` {"":}`)+len(b.Key)+len(b.Msg))
	command = append(command, verbSend+" {"...)
	command = protocol.AppendKey(command, b.Key)
	command = append(command, wire.Compact(b.Msg)...)
	return append(command, '}')
}

func offsetsCommand(verb string, offsets map[string]int64) []byte {
	command := []byte(verb + " {")
	for _, key := range slices.Sorted(maps.Keys(offsets)) {
		command = strconv.AppendInt(protocol.AppendKey(command, key), offsets[key], 10)
	}
	return append(command, '}')
}

func listCommand(keys []string) []byte {
	set := make(map[string]int64, len(keys))
	for _, key := range keys {
		set[key] = 0
	}
	return offsetsCommand(verbList, set)
}

// decodeSend returns the arguments of a send command. The value aliases the object.
func decodeSend(object []byte) (key string, value []byte) {
	colon := jsontext.SkipString(object, 1)
	return jsontext.Unquote(object[1:colon]), object[colon+1 : len(object)-1]
}

type keyOffset struct {
	key    string
	offset int64
}

// decodeOffsets returns the arguments of any other command.
func decodeOffsets(object []byte) (all []keyOffset) {
	jsontext.EachField(object, func(key string, value []byte) {
		offset, _ := strconv.ParseInt(string(value), 10, 64) // offsetsCommand writes only integers
		all = append(all, keyOffset{key, offset})
	})
	return all
}
