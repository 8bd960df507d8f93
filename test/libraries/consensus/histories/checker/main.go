// Checks a key-value history, read as JSON from stdin, for linearizability. Prints "Ok", "Illegal" or "Unknown".
// For an illegal history, it writes Porcupine's visualization to the file named by its argument.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// Every operation returns the key's previous value. Output is nil if the client never learned the outcome.
type operation struct {
	Client         int
	Op, Key, Value string
	Output         *string
	Call, Return   int64
}

var model = porcupine.Model{
	Partition: func(history []porcupine.Operation) (partitions [][]porcupine.Operation) {
		byKey := map[string][]porcupine.Operation{}
		for _, event := range history {
			key := event.Input.(operation).Key
			byKey[key] = append(byKey[key], event)
		}
		for _, partition := range byKey {
			partitions = append(partitions, partition)
		}
		return partitions
	},
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		value, op := state.(string), input.(operation)
		isLegal := op.Output == nil || *op.Output == value
		switch op.Op {
		case "put":
			return isLegal, op.Value
		case "append":
			return isLegal, value + op.Value
		default:
			return isLegal, value
		}
	},
	DescribeOperation: func(input, _ any) string {
		op := input.(operation)
		output, _ := json.Marshal(op.Output)
		return fmt.Sprintf("%s(%s, %q) -> %s", op.Op, op.Key, op.Value, output)
	},
}

func main() {
	var operations []operation
	if err := json.NewDecoder(os.Stdin).Decode(&operations); err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	for _, op := range operations {
		if op.Output == nil {
			// It may take effect at any later time. Taking effect after everything else is the same as never.
			op.Return = math.MaxInt64
		}
		history = append(history, porcupine.Operation{ClientId: op.Client, Input: op, Call: op.Call, Return: op.Return})
	}
	result, info := porcupine.CheckOperationsVerbose(model, history, 5*time.Minute)
	if result == porcupine.Illegal && len(os.Args) > 1 {
		if err := porcupine.VisualizePath(model, info, os.Args[1]); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(result)
}
