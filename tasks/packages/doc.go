// Package packages manages packages with the host's package manager. [Set]
// installs and removes them with apt, dnf, apk, zypper or pacman. [Upgraded]
// upgrades some or all of them, with any of these but apk. [Lists] refreshes
// the package lists of apt or dnf. [Request] and [Refresh] follow the rules of
// Ansible's modules instead, and the rest of this text does not apply to them.
//
// The apply scripts are non-interactive and wait for the package manager's
// locks. They keep configuration files that were written before their package
// was installed and, with apt, files modified before an upgrade. The packaged
// version is saved as FILE.dpkg-dist, FILE.rpmnew, FILE.pacnew or FILE.apk-new.
// With apt, debconf and needrestart do not prompt.
//
// The package manager is chosen by os-release(5), since others may be installed
// as tools. On an unknown distribution, it is the first one with a database of
// installed packages.
//
// The tests use real apt, dnf 4.14 with rpm 4.18, zypper 1.14 and pacman 6.0.
// dnf 5 support is based on its source code, and apk is tested with a fake that
// mimics versions 2.14 and 3.0. The tasks behave the same everywhere, except:
//
//   - Versions use the package manager's format. With dnf that is
//     epoch:version-release, and an omitted epoch or release matches any, so
//     "2.4.22" matches 2.4.22-3.el9.
//   - For multi-version dnf packages, such as kernels, any version satisfies
//     [Set.Names] and the newest satisfies [Set.Latest]; the others are kept.
//   - With dnf, previews and the probes of [Set.Latest] and [Upgraded] need a
//     mount namespace, because even queries write logs. rpm queries also touch
//     a file next to the database.
//   - With apk, a version in [Set.Names] stays pinned in later upgrades. apk
//     does not remove a package that others depend on, so the task fails.
package packages
