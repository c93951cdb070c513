package main

import (
	"os"
	"slices"
	"strconv"
)

// ownHosts reports whether each node has a host of its own, whose name is the node's ID. That is so in the simulator,
// or if the environment has OWN_HOSTS=1. Otherwise the nodes share this machine, and no other machine can reach them.
var ownHosts = os.Getenv("OWN_HOSTS") == "1"

// hostOf returns the host on which the other nodes reach a node.
func hostOf(id string) string {
	if ownHosts {
		return id
	}
	return "127.0.0.1"
}

// listenHost returns the address of the interfaces on which a node listens.
func listenHost() string {
	if ownHosts {
		return "0.0.0.0"
	}
	return "127.0.0.1"
}

// portOf returns a node's port, given that of the first node. Nodes that share a machine need different ports.
func portOf(id string, all []string, first int) int {
	if ownHosts {
		return first
	}
	return first + 10*slices.Index(all, id)
}

// hostPort returns an address such as n1:8000.
func hostPort(host string, port int) string { return host + ":" + strconv.Itoa(port) }
