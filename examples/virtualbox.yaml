# The hapx lab in VirtualBox (experimental).
#
# VirtualBox runs as you instead of root. hrun clones the machine debian-base-image,
# or the one in vm.machine.image. Pass both inventories, in this order:
#
#   hrun apply vm busybox hapx -i examples/hapx.yaml -i examples/virtualbox.yaml \
#     -e vm.provider=virtualbox -e vm.state=$HOME/.local/share/hrun/lab
#
# See https://github.com/hrun-dev/hrun/blob/main/docs/cluster/machines.md
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_become: false
