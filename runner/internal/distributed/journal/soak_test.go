//go:build lab && soak

package journal_test

import (
	"fmt"
	"testing"
)

func TestSoakAWorkerDiesBeforeEachPage(t *testing.T) {
	for _, sc := range scenarios() {
		for _, check := range []bool{false, true} {
			for _, queue := range []string{"a", "b"} {
				t.Run(fmt.Sprintf("%s/check=%t/%s", sc.name, check, queue), func(t *testing.T) {
					t.Parallel()
					for n := 0; !t.Failed() && takeOver(t, sc, check, func(q string, page int) bool { return q == queue && page == n }); n++ {
						t.Log("died before page", n)
					}
				})
			}
		}
	}
}
