// Package search chooses the runs of a sweep so as to find a failure, staying within the options that the caller gives.
//
// A plan consists only of the options of a run, so a command line can reproduce any run that a strategy finds.
// Strategies have no knowledge of the services. They see only the options and, in the case of coverage, the messages
// that nodes receive.
//
//	random      consecutive seeds with the given options
//	mixed       ten runs that are short or have few operations, then such runs alternating with random ones
//	swarm       each seed draws the faults, their rates and durations, the cluster size and the time
//	            (Groce, Zhang, Eide, Chen, Regehr: Swarm testing, ISSTA 2012)
//	priorities  each seed delays some links for a while, so that other messages arrive first (after Burckhardt, Kothari,
//	            Musuvathi, Nagarakatte: A randomized scheduler with probabilistic guarantees, ASPLOS 2010)
//	coverage    swarm, but runs that reach new states are kept and varied: from a random moment on, they continue with
//	            another seed
//
// [Exhaustive] enumerates all ordered runs within bounds.
package search
