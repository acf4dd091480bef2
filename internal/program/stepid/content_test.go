package stepid

import (
	"fmt"
	"slices"
	"testing"
)

type node struct {
	Name  string
	Peers []*node
}

func TestContentOfValuesThatAllReferToEachOtherEnds(t *testing.T) {
	nodes := make([]*node, 30) // with more paths than could ever be read
	for i := range nodes {
		nodes[i] = &node{Name: fmt.Sprint("node", i), Peers: nodes}
	}
	c := Of(nodes[0])
	for _, n := range nodes {
		if !slices.Contains(c.Texts, n.Name) {
			t.Errorf("%s is missing", n.Name)
		}
	}
}
