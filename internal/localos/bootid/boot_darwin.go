package bootid

import "syscall"

func id() string {
	uuid, _ := syscall.Sysctl("kern.bootsessionuuid")
	return uuid
}
