package main

func Example() {
	main()
	// Output:
	// map[home:1]
	// map[home:1 news:1]
	// map[home:2 news:1]
}
