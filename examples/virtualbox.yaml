# Add this inventory after hapx.yaml to use VirtualBox, which runs as you instead of
# root. hrun clones the machine debian-base-image, or the one in vm.machine.image.
#
#   hrun apply vm busybox hapx -i examples/hapx.yaml -i examples/virtualbox.yaml \
#     -e vm.provider=virtualbox -e vm.state=$HOME/.local/share/hrun/lab
all:
  children:
    hypervisors:
      hosts:
        localhost:
          ansible_become: false
