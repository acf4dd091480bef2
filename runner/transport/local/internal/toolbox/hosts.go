package toolbox

import (
	"fmt"
	"net"
	"strings"
)

// printHosts implements "getent hosts KEY" and, with all, "getent ahosts KEY". That has one
// line for each address, not for each socket type.
func printHosts(key string, all bool) error {
	addresses, names := []string{key}, []string{key}
	var err error
	if net.ParseIP(key) == nil {
		addresses, err = net.LookupHost(key)
	} else if !all {
		names, err = net.LookupAddr(key)
	}
	if err != nil || len(addresses) == 0 || len(names) == 0 {
		return status(2)
	}
	var line string
	if all {
		line = " STREAM"
	}
	for _, name := range names {
		line += " " + strings.TrimSuffix(name, ".")
	}
	for _, address := range addresses {
		if _, err := fmt.Printf("%-15s%s\n", address, line); err != nil {
			return err
		}
	}
	return nil
}
