// Package flagstate gives each simulated run of a user's service its own flags, although the service may keep them in
// package-level variables. No inspection can rule that out, because a Build function may copy a flag anywhere.
//
// The invariant is that nodes execute only while their flags are the ones that were last declared, parsed and built.
// Three rules maintain it:
//
//   - Every call of a service's Flags or Build function goes through [Declare] or [Load], which wait until no node of
//     a user's service executes. The exception is eddy serve, whose process builds its only node by itself.
//   - Before they call Flags, they undo the changes that the previous arguments have made to the flags' variables.
//   - The simulator calls a [Hold] before it lets nodes execute. That loads their flags again if others have been
//     loaded since. Any number of runs can hold equal flags concurrently.
//
// The variables belong to the process, and services may share them, so the state of this package belongs to the process
// too. Eddy's own services have no such variables, and are exempt from all three rules.
package flagstate
