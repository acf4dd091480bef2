// Package systemd manages systemd units: their state ([Unit]), restarts after
// file changes ([Current]), their definitions ([UnitFile], [DropIn], [Timer]),
// and the boot target ([DefaultTarget]).
//
// On a host with another init system, such as OpenRC, every task fails with a
// [tasks.FinalError], because no earlier change can fix that.
package systemd
