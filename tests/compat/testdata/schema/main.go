// Command schema prints the configuration keys of the module in the working directory, with their types and named values.
package main

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/config"
)

func main() {
	for _, key := range config.Schema {
		fmt.Printf("%s (%v)\n", key.Name, key.Type)
		for _, value := range key.Values {
			fmt.Printf("%s = %s\n", key.Name, value)
		}
		for name, number := range key.Names {
			fmt.Printf("%s = %s (%d)\n", key.Name, name, number)
		}
	}
}
