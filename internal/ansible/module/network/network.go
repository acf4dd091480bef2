// Package network has the modules with which a host talks to servers: uri, get_url and git.
package network
