package jinja

import (
	"context"
	"errors"
	"testing"
)

func TestSearchesHaveALimit(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for _, template := range []string{
		"{{ ('a' * 200000) | regex_findall('a*b|a') }}",
		"{{ ('a' * 200000) | regex_replace('a*b|a', '') }}",
		"{{ ('a' * 1000000) | regex_search('a{1000}' * 10 ~ 'b') }}",
		"{{ ('a' * 1000000) is search('a{1000}' * 10 ~ 'b') }}",
	} {
		for want, budget := range map[error]*Budget{errTooSlow: {steps: maxSteps - 2_000_000}, context.Canceled: {Context: interrupted}} {
			if _, err := (Environment{Budget: budget}).Evaluate(template); !errors.Is(err, want) {
				t.Errorf("%s: %v, want %v", template, err, want)
			}
		}
	}
}
