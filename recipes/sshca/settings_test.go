package sshca

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// These are the lines of OpenSSH 10.6, which has none for an unset RevokedKeys.
func TestKeywordsInMixedCase(t *testing.T) {
	const unset = "TrustedUserCAKeys /theirs\nAuthorizedPrincipalsFile none\nAuthorizedPrincipalsCommand none\nAuthorizedPrincipalsCommandUser nobody\n"
	host := func(settings string) *taskstest.Host {
		return taskstest.NewHost(t, "dash", map[string]string{"sshd": "printf '" + settings + "'", "find": ""})
	}
	h := host(unset)
	if _, err := h.Plan(effective{"/ours"}); !strings.Contains(fmt.Sprint(err), "TrustedUserCAKeys is /theirs") {
		t.Errorf("another CA: %v", err)
	}
	if _, err := h.Plan(sole{revokedFile}); err != nil {
		t.Errorf("no revoked keys: %v", err)
	}
	if _, err := h.Plan(principalsUsable()); err != nil {
		t.Errorf("no principals: %v", err)
	}
	if _, err := host(unset + "RevokedKeys /theirs\n").Plan(sole{revokedFile}); !strings.Contains(fmt.Sprint(err), "RevokedKeys is /theirs") {
		t.Errorf("other revoked keys: %v", err)
	}
	for _, keyword := range []string{"AuthorizedPrincipalsFile", "AuthorizedPrincipalsCommand"} {
		h := host(strings.Replace(unset, keyword+" none", keyword+" /theirs", 1))
		if _, err := h.Plan(principalsUsable()); !strings.Contains(fmt.Sprint(err), strings.ToLower(keyword)+" /theirs") {
			t.Errorf("%s: %v", keyword, err)
		}
	}
}
