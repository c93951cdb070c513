package client_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"eddy/remote/client"
)

// A request to a node of eddy serve broadcast --cluster demo --id n1 --nodes n1,n2,n3.
func Example() {
	conn, err := client.Connect("nats://127.0.0.1:4222")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	var read struct{ Messages []int }
	err = client.New(conn, "demo").Call(ctx, "n1", map[string]string{"type": "read"}, &read)
	var rejected *client.Error
	switch {
	case errors.As(err, &rejected):
		fmt.Println("error", rejected.Code, rejected.Text)
	case err != nil:
		fmt.Println(err) // after a timeout the request may have taken effect
	default:
		fmt.Println(read.Messages)
	}
}
