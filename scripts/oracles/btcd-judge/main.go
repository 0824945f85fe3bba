// Validates the chain of a private Bitcoin network with btcd's blockchain package.
//
// Standard input has one JSON object with the network's target spacing, its genesis block, and the other blocks in
// the order of their arrival. Blocks are in hex. The program prints btcd's verdict on each block, its head, and the
// balances in its UTXO set.
package main

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/btcsuite/btcd/blockchain"
	"github.com/btcsuite/btcd/btcutil/v2"
	"github.com/btcsuite/btcd/chaincfg/v2"
	"github.com/btcsuite/btcd/database"
	_ "github.com/btcsuite/btcd/database/ffldb"
	"github.com/btcsuite/btcd/txscript/v2"
	"github.com/btcsuite/btcd/wire/v2"
)

type request struct {
	TargetSpacingSeconds int
	Genesis              string
	Blocks               []string
}

type report struct {
	// For each block: "head", "side" or "orphan", or else btcd's error code and message.
	Verdicts []string `json:"verdicts"`
	Head     string   `json:"head"`
	// The blocks that reorgs removed from the active chain.
	Disconnected []string `json:"disconnected"`
	// Satoshis by address.
	Balances map[string]int64 `json:"balances"`
}

// The rules are written out here, so that a wrong constant in Quorate cannot reach btcd. Regtest's parameters supply
// the rest: the easiest target, the address format, and all soft forks from height 1.
func parametersOf(genesis *btcutil.Block, spacing time.Duration) *chaincfg.Params {
	parameters := chaincfg.RegressionNetParams
	parameters.GenesisBlock = genesis.MsgBlock()
	parameters.GenesisHash = genesis.Hash()
	parameters.PoWNoRetargeting = false
	parameters.ReduceMinDifficulty = false
	parameters.TargetTimePerBlock = spacing
	parameters.TargetTimespan = 36 * spacing
	parameters.CoinbaseMaturity = 5
	parameters.SubsidyReductionInterval = 10_000
	return &parameters
}

func decodeBlocks(texts []string) ([]*btcutil.Block, error) {
	blocks := make([]*btcutil.Block, len(texts))
	for i, text := range texts {
		bytes, err := hex.DecodeString(text)
		if err == nil {
			blocks[i], err = btcutil.NewBlockFromBytes(bytes)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot decode block %d: %w", i, err)
		}
	}
	return blocks, nil
}

func verdictOn(chain *blockchain.BlockChain, block *btcutil.Block) (string, error) {
	isHead, isOrphan, err := chain.ProcessBlock(block, blockchain.BFNone)
	var violation blockchain.RuleError
	switch {
	case errors.As(err, &violation):
		return fmt.Sprintf("%v: %v", violation.ErrorCode, violation), nil
	case err != nil:
		return "", err
	case isOrphan:
		return "orphan", nil
	case isHead:
		return "head", nil
	default:
		return "side", nil
	}
}

// btcd cannot list its UTXO set, so this looks up the outputs of all blocks, including stale and refused blocks.
func balancesOf(chain *blockchain.BlockChain, blocks []*btcutil.Block) (map[string]int64, error) {
	outpoints := map[wire.OutPoint]bool{}
	for _, block := range blocks {
		for _, transaction := range block.Transactions() {
			for index := range transaction.MsgTx().TxOut {
				outpoints[*wire.NewOutPoint(transaction.Hash(), uint32(index))] = true
			}
		}
	}
	balances := map[string]int64{}
	for outpoint := range outpoints {
		entry, err := chain.FetchUtxoEntry(outpoint)
		if err != nil {
			return nil, err
		}
		if entry == nil || entry.IsSpent() {
			continue
		}
		_, addresses, _, err := txscript.ExtractPkScriptAddrs(entry.PkScript(), chain.ChainParams())
		if err != nil || len(addresses) != 1 {
			return nil, fmt.Errorf("the output %v has no address", outpoint)
		}
		balances[addresses[0].EncodeAddress()] += entry.Amount()
	}
	return balances, nil
}

func judge(chain *blockchain.BlockChain, blocks []*btcutil.Block) (result report, err error) {
	result.Disconnected = []string{}
	chain.Subscribe(func(event *blockchain.Notification) {
		if event.Type == blockchain.NTBlockDisconnected {
			result.Disconnected = append(result.Disconnected, event.Data.(*btcutil.Block).Hash().String())
		}
	})
	result.Verdicts = make([]string, len(blocks))
	for i, block := range blocks {
		if result.Verdicts[i], err = verdictOn(chain, block); err != nil {
			return result, err
		}
	}
	result.Head = chain.BestSnapshot().Hash.String()
	result.Balances, err = balancesOf(chain, blocks)
	return result, err
}

func run() error {
	var input request
	if err := json.NewDecoder(os.Stdin).Decode(&input); err != nil {
		return fmt.Errorf("cannot read the request: %w", err)
	}
	if input.TargetSpacingSeconds < 1 {
		return errors.New("targetSpacingSeconds must be at least 1")
	}
	blocks, err := decodeBlocks(append([]string{input.Genesis}, input.Blocks...))
	if err != nil {
		return err
	}
	parameters := parametersOf(blocks[0], time.Duration(input.TargetSpacingSeconds)*time.Second)
	directory, err := os.MkdirTemp("", "btcd-judge-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(directory)
	db, err := database.Create("ffldb", directory, parameters.Net)
	if err != nil {
		return err
	}
	defer db.Close()
	chain, err := blockchain.New(&blockchain.Config{
		DB:          db,
		ChainParams: parameters,
		TimeSource:  blockchain.NewMedianTime(),
	})
	if err != nil {
		return err
	}
	result, err := judge(chain, blocks[1:])
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
