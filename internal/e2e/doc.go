// Package e2e tests hrun as a whole on real machines: a bastion and two nodes of a lab of its own.
// Each subdirectory tests one subject, such as clusters or lockouts, in the same way.
//
// The tests need the build tag lab or soak, and may import from every layer. A test of a single package
// belongs beside its code.
package e2e
