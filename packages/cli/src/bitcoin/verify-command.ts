import { type ChainParameters, chains } from '@quorate/core/bitcoin-rules'
import type { Command } from 'commander'
import { UsageError } from '../process/exit-codes.ts'
import { numberFlag } from './number-flag.ts'
import type { VerifyFlags } from './verify.ts'

export function addVerify(bitcoin: Command): void {
  bitcoin
    .command('verify')
    .description('are these headers or blocks what Bitcoin’s rules allow')
    .argument(
      '<file>',
      'headers or blocks, binary or in hexadecimal digits; - is the standard input',
    )
    .option(
      '--from <height>',
      'the height of the first; need not be said if that is block 0 or 1, or a block that says its height',
      numberFlag('from', 2 ** 31),
    )
    .option(
      '--network <name>',
      `${names.join(', ')}; left out: what the first block or the file says, or else mainnet`,
      network,
    )
    .option(
      '--scripts',
      'also run the scripts of all coins, signatures and all: from block 0 or 1 on',
    )
    .option('--json', 'print one JSON document')
    .addHelpText(
      'after',
      `
Files: headers of 80 bytes, one after the other; one block; the files of Bitcoin
Core, blocks/blk00000.dat; and what bitcoin-cli prints: getblockheader ID false,
getblock ID 0.

Of headers it checks links, work, difficulty, times and versions. Of blocks also
their size, merkle root and witness commitment; from block 0 or 1 on, the coins.

Exit codes: 0 every rule holds, 1 one is broken, 2 wrong use, or no headers or
blocks, 130 interrupted.

Examples:
  quorate bitcoin verify headers.bin --from 822528
  quorate bitcoin verify ~/.bitcoin/blocks/blk00000.dat --scripts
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
