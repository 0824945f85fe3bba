import { type ChainParameters, chains } from '@quorate/bitcoin-rules'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Command } from 'commander'
import { numberFlag } from './number-flag.ts'
import type { VerifyFlags } from './verify.ts'

export function addVerify(bitcoin: Command): void {
  bitcoin
    .command('verify')
    .description('verify headers or blocks against Bitcoin’s consensus rules')
    .argument('<file>', 'headers or blocks, in binary or hex; - for standard input')
    .option(
      '--from <height>',
      'height of the first header or block (default: inferred if the file begins at block 0 or 1, or read from a coinbase)',
      numberFlag('from', 2 ** 31),
    )
    .option(
      '--network <name>',
      `${names.join(', ')} (default: inferred from the file, or else mainnet)`,
      network,
    )
    .option('--scripts', 'verify scripts and signatures, which is the default')
    .option('--no-scripts', 'skip scripts and signatures, which take most of the time')
    .option('--json', 'print one JSON document')
    .addHelpText(
      'after',
      `
The file may be any of these:
  - a sequence of 80-byte headers
  - one block
  - a block file of Bitcoin Core, such as blocks/blk00000.dat
  - the output of bitcoin-cli getblockheader ID false, or of getblock ID 0

For headers, it checks the links, work, difficulty, times and versions. For
blocks, it also checks the size, merkle root and witness commitment, and the
signatures of each transaction whose spent outputs are in the file. If the file
begins at block 0 or 1, it checks the UTXO rules too.

Exit codes: 0 no rule is broken, 1 a rule is broken, 2 usage error or a file
without headers or blocks, 130 interrupted.

Examples:
  quorate bitcoin verify headers.bin --from 822528
  quorate bitcoin verify ~/.bitcoin/blocks/blk00000.dat --no-scripts
  bitcoin-cli getblock $(bitcoin-cli getbestblockhash) 0 | quorate bitcoin verify -`,
    )
    .action(async (file: string, _flags: VerifyFlags, command: Command) => {
      const { verify } = await import('./verify.ts')
      // `quorate bitcoin` has a --json too, and takes it first.
      process.exitCode = await verify(file, command.optsWithGlobals<VerifyFlags>())
    })
}

const names = chains.map(({ name }) => name)

function network(text: string): ChainParameters {
  const found = chains.find(({ name }) => name === text)
  if (found !== undefined) return found
  throw new UsageError(`--network is '${text}': it must be one of ${names.join(', ')}`)
}
