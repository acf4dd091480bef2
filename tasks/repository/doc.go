// Package repository manages repositories and signing keys for dnf, zypper and
// apk, and dnf module streams. For Debian, see package apt. Install packages
// with packages.Set.
//
// To enable or disable a repository that the distribution ships, such as Rocky
// Linux's crb, use file.Settings:
//
//	file.Settings{Path: "/etc/yum.repos.d/rocky.repo", Settings: []file.Setting{
//		{Section: "crb", Key: "enabled", Value: "1"},
//	}}
package repository
