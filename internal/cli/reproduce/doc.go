// Package reproduce executes a stored run again, to learn what its files do not contain. It replays the recordings of a
// live run, and simulates a simulated run from its seed. It implements eddy replay, eddy cause and eddy trace --state
// ([Query]), and tells the user when a run cannot be reproduced.
//
// A state can contain values that are not deterministic, such as the wall clock. To notice them, --state computes the
// state twice, and names the fields that differ. That misses some (nondeterminism.go), such as a time in whole minutes,
// and eddy play does not check. Eddy's own services are deterministic, so their states are computed once.
package reproduce
