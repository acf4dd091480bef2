// Package cloudinit builds the first-boot configuration of a machine for
// cloud-init's NoCloud data source: user-data, meta-data, network-config and
// vendor-data, from Go values or from user-supplied files.
//
// An [Instance] describes a machine; its [Seed] holds the files, and can be
// written as a disk image. [Schema] validates a seed with cloud-init before the
// machine exists, and [Finished] waits until a machine is configured.
//
// This documentation describes cloud-init 22.4.2, the version in Debian 12.
package cloudinit
