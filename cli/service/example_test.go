package service_test

import (
	"fmt"

	"github.com/spf13/pflag"

	"eddy/cli/service"
	"eddy/echo"
	workload "eddy/workload/echo"
)

// This example describes a service that has no flags of its own.
func ExampleFixed() {
	s := service.Service{Workload: workload.New(), Short: "Answers with what it is sent", Flags: service.Fixed(echo.Service)}
	build := s.Flags(pflag.NewFlagSet("echo", pflag.ContinueOnError))
	_, err := build()
	fmt.Println(s.Workload.Name, err)
	// Output: echo <nil>
}
