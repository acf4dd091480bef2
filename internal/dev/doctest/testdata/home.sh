# Usage: home.sh HOME BINARY CLONE. Gives a reader an SSH key and a built clone of hrun.
set -eu
mkdir -p "$1/.ssh" "$1/hrun/bin"
ssh-keygen -q -t ed25519 -N '' -C ann@laptop -f "$1/.ssh/id_ed25519"
tar -C "$3" -c --exclude .git --exclude .hrun --exclude ./bin --exclude testdata . | tar -C "$1/hrun" -x --no-same-owner --no-same-permissions
cp "$2" "$1/hrun/bin/hrun"
