package availability

import (
	"slices"
	"strconv"
	"strings"
)

// ForceQuorum returns the command that lets a partition without quorum run resources.
// status has the fields that corosync-quorumtool -s prints there.
func ForceQuorum(status map[string]string) string {
	flags := strings.Fields(status["Flags"])
	votes, _ := strconv.Atoi(status["Total votes"])
	needed, _ := strconv.Atoi(strings.Fields(status["Quorum"] + " 0")[0])
	switch {
	case slices.Contains(flags, "WaitForAll") && votes >= needed:
		return "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1"
	case slices.Contains(flags, "Qdevice"), slices.Contains(flags, "WaitForAll"):
		// Fewer expected votes help with neither. The next apply restores the policy.
		return "crm_attribute --name no-quorum-policy --update ignore"
	}
	return "corosync-quorumtool -e " + status["Total votes"]
}
