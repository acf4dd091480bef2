// Package lab tests hrun-temporal as it is deployed: a real server, a client and two workers,
// each a process in its own network namespace, and four hosts that run OpenSSH. It has only
// tests, which need root and the build tag "lab". Those that kill processes also need "soak".
package lab
