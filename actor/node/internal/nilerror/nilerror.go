// Package nilerror lets a nil *node.Error count as success. That is the result type of node.Errorf, so a program's
// helpers return it too, and Go converts their nil to an error that is not nil.
package nilerror

import maelstrom "github.com/jepsen-io/maelstrom/demo/go"

// Normalize returns nil if err is a nil *node.Error, and otherwise err.
func Normalize(err error) error {
	if coded, ok := err.(*maelstrom.RPCError); ok && coded == nil {
		return nil
	}
	return err
}
