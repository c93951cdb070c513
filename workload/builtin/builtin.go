// Package builtin provides [Workloads], the list of Eddy's own workloads. Each workload has its own package, so adding
// one takes a new package and a line here.
//
// That package's New function returns a [workload.Workload] with the generator, the client, the challenges and the
// checker. Package [eddy/workload/checker] explains how results add report sections and diagrams. To add a service for
// the workload, write a function in cli/builtin and list it in that package's Services.
package builtin

import (
	"eddy/workload"
	"eddy/workload/broadcast"
	"eddy/workload/counter"
	"eddy/workload/echo"
	"eddy/workload/gset"
	"eddy/workload/kafka"
	"eddy/workload/linkv"
	"eddy/workload/listappend"
	"eddy/workload/lock"
	"eddy/workload/rwregister"
	"eddy/workload/uniqueids"
)

// Workloads returns all built-in workloads.
func Workloads() workload.Workloads {
	return workload.Workloads{
		broadcast.New(),
		echo.New(),
		counter.G(),
		gset.New(),
		kafka.New(),
		linkv.New(),
		counter.PN(),
		listappend.New(),
		rwregister.New(),
		uniqueids.New(),
		lock.New(),
	}
}
