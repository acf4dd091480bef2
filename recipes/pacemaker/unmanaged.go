package pacemaker

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/tasks/cib"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// statusFollows separates the cluster's status from the primitives in the output of
// [existing.Probe].
const statusFollows = "<status/>\n"

// noteUnmanaged is the part of a loop over the configuration that looks for signs of
// maintenance. printUnmanaged then prints the status, unless the maintenance is hrun's
// own, which the run ends before it changes any resource.
const (
	noteUnmanaged sh.Script = `case $element in
		*' name="maintenance-mode"'*|*' name="maintenance"'*|*' name="is-managed"'*) unmanaged=${unmanaged:-maybe} ;;
		*' name="` + maintenance.Mark + `"'*' value="hrun"'*) unmanaged=no ;;
		esac`
	printUnmanaged sh.Script = `if [ "$unmanaged" = maybe ]; then
		printf %s '` + statusFollows + `'
		timeout 20 crm_mon -1 --inactive --output-as=xml 2>/dev/null | grep -E '<cluster_options |<resource |<node .* online=' || :
	fi`
)

var nodeInMaintenance = lazyregexp.New(`<node name="([^"]+)" .* maintenance="true"`)

// checkManaged refuses a change of the VIPs that pacemaker is not allowed to carry out:
// it would record the new address, and forget the old one.
func (e existing) checkManaged(found []cib.Primitive, status string) error {
	for _, id := range e.changedVIPs(found) {
		err := unmanagedError{ID: id, Host: e.Host}
		unmanaged := regexp.MustCompile(`<resource id="` + regexp.QuoteMeta(id) + `" .* managed="false".*`).FindString(status)
		switch node := nodeInMaintenance().FindStringSubmatch(status); {
		case strings.Contains(status, ` maintenance-mode="true"`):
			err.Why, err.Command = "an administrator has put the cluster in maintenance mode", "crm_attribute --name maintenance-mode --delete"
		case node != nil:
			err.Why, err.Command = node[1]+" is in maintenance", "crm_attribute --name maintenance --delete --node "+node[1]
		case unmanaged != "":
			unset := "crm_resource --resource " + id + " --meta --delete-parameter "
			err.Why, err.Command = "it is unmanaged", unset+"is-managed && "+unset+"maintenance"
		default:
			continue
		}
		return err
	}
	return nil
}

// changedVIPs returns the ids of the VIPs that a configured cluster gains, loses or
// has to restart.
func (e existing) changedVIPs(found []cib.Primitive) (ids []string) {
	for _, was := range found {
		if !hasPrimitive(e.Wanted, was.ID) && was.Params["ip"] != "" && (strings.HasPrefix(was.ID, extraPrefix) || slices.Contains(e.Absent, was.ID)) {
			ids = append(ids, was.ID)
		}
	}
	for _, want := range e.Wanted {
		same := func(was cib.Primitive) bool { return was.ID == want.ID && maps.Equal(was.Params, want.Params) }
		if want.ID != e.Proxy && len(found) > 0 && !slices.ContainsFunc(found, same) {
			ids = append(ids, want.ID)
		}
	}
	return ids
}

// unmanagedError is the error of [existing.checkManaged].
type unmanagedError struct{ ID, Why, Host, Command string }

func (e unmanagedError) Error() string {
	return fmt.Sprintf("the VIP %s cannot be changed while %s: pacemaker would not move the address", e.ID, e.Why)
}

func (e unmanagedError) Hint() string {
	return "postpone the change, or end the maintenance: on " + e.Host + ", run: " + e.Command
}
