// Package file manages files, directories and links: whole files ([Content],
// [Secret], [Upload], [Download]), parts of shared files ([Line], [Block],
// [Settings], [Replace]), paths and their attributes ([Directory], [Link],
// [Absent], [Attributes], [Stat]), and directory trees ([Tree]). [EditLine],
// [EditBlock], [EditText] and [EditINI] edit files as Ansible's modules do.
//
// Files are replaced atomically, so a reader sees either the old or the new
// content. The new file is staged next to the old one under a name that starts
// with ".hrun.". It is removed if writing fails, or by the next run if the
// shell is killed. After a crash of the host it may stay until a write to the
// same directory, an hour or more later.
//
// A file keeps its SELinux label and, unless it is a [Secret], its ACL and
// extended attributes. A new file, directory or link gets the label that the
// policy has for its path.
//
// The file is synced (fsync(2)) before the rename and its directory after it,
// so a completed write survives a host crash.
//
// Only a [Directory] with Parents or ParentsAlike, and an Edit task with Create,
// creates the parents of its path. For other tasks, if the parent is missing, Plan returns a [MissingError], so that the task
// waits for an earlier [Directory].
//
// # Modes and owners
//
// Write modes in octal, as for chmod(1): 0o644 or 0o2775. The constants of
// io/fs work too. A mode that looks like a decimal number is an error, or a
// warning if it is also a valid mode, such as 400.
//
// In an Owner, "-" leaves the user or the group as it is: "app:-" or "-:adm".
// In this package, only [Tree] needs both.
//
// A user other than root cannot give a file away, so a task fails rather than
// replace a file that belongs to another user, or to a group that it is not in.
//
// # Links
//
// A symbolic link in a path is trusted, and followed, only if it was created by
// root, the user that hrun runs as, or the user who invoked sudo(8). Any other
// link fails the task, even in check mode: a directory's owner could use it to
// make hrun write, chown or remove files anywhere. [Line], [Block],
// [Settings] and the Edit tasks other than [EditINI] also follow a trusted link at Path itself.
//
// # Backups
//
// If Backup is set, a task keeps the old file whenever it replaces the content.
// Backups are named PATH.~1~, PATH.~2~ and so on, as with cp --backup=numbered;
// most programs that read whole directories, such as cron(8), skip these names.
// Content that is already backed up is not saved again, and backups are never
// replaced or removed. A backup keeps the old file's attributes, but gets the
// desired owner and loses any permission that the desired mode lacks. The
// backup of a [Secret] has mode 0600 and belongs to the user who writes it.
package file
