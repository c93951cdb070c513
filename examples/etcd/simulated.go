//go:build eddysim

package main

// The simulator builds the program with this file, and gives each node a host in a simulated network.
func init() { ownHosts = true }
