// Package command finds the command causet.
package command

import (
	"fmt"
	"os"
)

// Name is $CAUSET_BIN, or else the name to look for on the PATH.
func Name() string {
	if chosen := os.Getenv("CAUSET_BIN"); chosen != "" {
		return chosen
	}
	return "causet"
}

// CannotRun adds to an error of starting the command what to do about it.
func CannotRun(err error) error {
	return fmt.Errorf("can't run causet; install it, or set CAUSET_BIN to its path: %w", err)
}
