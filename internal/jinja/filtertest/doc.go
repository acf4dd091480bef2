// Package filtertest compares the filters and tests of package jinja
// with a table of the results of ansible-core 2.20.
package filtertest
