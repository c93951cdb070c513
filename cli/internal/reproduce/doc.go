// Package reproduce executes a stored run again, to learn what its files do not contain. It replays the recordings of a
// live run, and simulates a simulated run from its seed. It implements eddy replay, eddy cause and eddy trace --state
// ([Query]), and tells the user when a run cannot be reproduced.
package reproduce
