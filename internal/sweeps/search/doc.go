// Package search chooses the runs of a sweep so as to find a failure, staying within the options that the caller gives.
//
// A plan consists only of the options of a run, so a command line can reproduce any run that a strategy finds.
// Strategies have no knowledge of the services. They see only the options and, in the case of coverage, the messages
// that nodes receive.
//
// "eddy help seeds" (cli/help/topics/seeds.txt) describes each strategy. The strategy swarm follows Groce, Zhang, Eide,
// Chen and Regehr ("Swarm testing", ISSTA 2012). The strategy priorities is modelled on Burckhardt, Kothari, Musuvathi
// and Nagarakatte ("A randomized scheduler with probabilistic guarantees", ASPLOS 2010).
//
// [Exhaustive] enumerates all ordered runs within bounds.
package search
