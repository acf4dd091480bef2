package wire

// Pristine must come first in a shell's program. bash, which is sh on RHEL, imports functions and options
// from its environment, and those would change what hrun's scripts do. This removes them, also for the
// shells that scripts start. It leaves the definitions of the functions in hrun_functions, since a playbook's
// commands may call them.
//
// No function can replace set, unset or export in a shell that is named sh.
const Pristine = `hrun_functions=
case ${BASH_VERSION-} in ?*)
  { set +aefkmuvxCP +o pipefail; } 2>/dev/null
  unset -f declare
  hrun_functions=$(declare -fx)
  case $hrun_functions in ?*) unset -f $(declare -Fx) ;; esac
  export -n SHELLOPTS BASHOPTS
  shopt -u cdable_vars dotglob extglob failglob lastpipe nocaseglob nocasematch nullglob xpg_echo 2>/dev/null
esac
`
