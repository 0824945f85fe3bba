import { fromHex } from '@quorate/primitives/hex'
import { Block } from './block.ts'
import { BlockHeader } from './header.ts'
import { type Identifier, nullIdentifier } from './identifier.ts'
import { merkleRoot } from './merkle.ts'
import { op } from './script/opcodes.ts'
import { pushOf } from './script/pushes.ts'
import type { ActivationHeights } from './script/script-flags.ts'
import type { VerifyScripts } from './script/verify-scripts.ts'
import { finalSequence, nullIndex, satoshisPerCoin, Transaction } from './transaction.ts'

/**
 * The parameters that distinguish one chain from another. To try a variant, spread one of these and
 * change it.
 */
export interface ChainParameters {
  readonly name: string
  /** The network magic that begins every P2P message, as a little-endian number. */
  readonly magic: number
  readonly defaultPort: number
  readonly genesis: Block

  /** The easiest target allowed, in full and in compact form. */
  readonly limit: bigint
  readonly limitBits: number
  /** The number of blocks between difficulty adjustments. */
  readonly retargetInterval: number
  readonly targetSpacingSeconds: number
  /** Whether the difficulty is adjusted at all. */
  readonly retargets: boolean
  /** BIP94: a retarget starts from the period's first block, which is never a minimum-difficulty block. */
  readonly retargetsFromFirst: boolean
  /** After a gap longer than this the easiest target is allowed (test networks). */
  readonly minimumDifficultyGapSeconds: number | undefined
  /** BIP94: a period's first block may be this much earlier than the block before it, and no more. */
  readonly timewarpGraceSeconds: number | undefined
  /** How far ahead of the observer's clock a block may be. */
  readonly futureLimitSeconds: number
  /**
   * Who verifies proof of work. `hash`: the rules, from the header's hash. `host`: the node's host
   * (`Host.verifyWork`), so that a simulator can draw winners instead of hashing.
   */
  readonly proofOfWork: 'hash' | 'host'

  readonly initialSubsidy: number
  readonly halvingInterval: number
  /** How many blocks after its creation a coinbase can be spent. */
  readonly coinbaseMaturity: number
  readonly activation: ActivationHeights
  /** The blocks that violated BIP30 before it was a rule. */
  readonly overwriteExceptions: readonly Identifier[]
  /**
   * The script verifier. On a chain without one, coins belong to nodes, as in the simulator
   * (`ownership.ts`).
   */
  readonly verifyScripts?: VerifyScripts
}

const fourteenDaysOfBlocks = 2_016

/** The parameters that the public chains share. */
const bitcoin = {
  retargetInterval: fourteenDaysOfBlocks,
  targetSpacingSeconds: 600,
  retargets: true,
  retargetsFromFirst: false,
  minimumDifficultyGapSeconds: undefined,
  timewarpGraceSeconds: undefined,
  futureLimitSeconds: 7_200,
  proofOfWork: 'hash',
  limit: (1n << 224n) - 1n,
  limitBits: 0x1d00ffff,
  initialSubsidy: 50 * satoshisPerCoin,
  halvingInterval: 210_000,
  coinbaseMaturity: 100,
  overwriteExceptions: [],
} as const

const alwaysActive: ActivationHeights = { bip34: 1, bip65: 1, bip66: 1, csv: 1, segwit: 1 }

const genesisHeadline = 'The Times 03/Jan/2009 Chancellor on brink of second bailout for banks'
const satoshisKey = fromHex(
  '04678afdb0fe5548271967f1a67130b7105cd6a828e03909a67962e0ea1f61deb6' +
    '49f6bc3f4cef38c4f35504e51ec112de5c384df7ba0b8d578a4c702b6bf11d5f',
)

/** Bitcoin's main network. */
export const mainnet: ChainParameters = {
  ...bitcoin,
  name: 'mainnet',
  magic: 0xd9b4bef9,
  defaultPort: 8333,
  genesis: genesisBlock(genesisHeadline, satoshisKey, 1_231_006_505, 0x1d00ffff, 2_083_236_893),
  activation: { bip34: 227_931, bip65: 388_381, bip66: 363_725, csv: 419_328, segwit: 481_824 },
  overwriteExceptions: [
    '00000000000a4d0a398161ffc163c503763b1f4360639393e0e4c8e300e0caec', // 91,842
    '00000000000743f190a18c5577a3c2d2a1f610ae9601ac046a38084ccb7cd721', // 91,880
  ],
}

/** The third public test network. */
export const testnet3: ChainParameters = {
  ...bitcoin,
  name: 'testnet3',
  magic: 0x0709110b,
  defaultPort: 18333,
  genesis: genesisBlock(genesisHeadline, satoshisKey, 1_296_688_602, 0x1d00ffff, 414_098_458),
  minimumDifficultyGapSeconds: 1_200,
  activation: { bip34: 21_111, bip65: 581_885, bip66: 330_776, csv: 770_112, segwit: 834_624 },
}

/** The fourth public test network (BIP94). */
export const testnet4: ChainParameters = {
  ...bitcoin,
  name: 'testnet4',
  magic: 0x283f161c,
  defaultPort: 48333,
  genesis: genesisBlock(
    '03/May/2024 000000000000000000001ebd58c244970b3aa9d783bb001011fbe8ea8e98e00e',
    new Uint8Array(33),
    1_714_777_860,
    0x1d00ffff,
    393_743_547,
  ),
  minimumDifficultyGapSeconds: 1_200,
  retargetsFromFirst: true,
  timewarpGraceSeconds: 600,
  activation: alwaysActive,
}

/** The default signet. Its blocks also carry a signature (BIP325), which is not checked here. */
const signet: ChainParameters = {
  ...bitcoin,
  name: 'signet',
  magic: 0x40cf030a,
  defaultPort: 38333,
  genesis: genesisBlock(genesisHeadline, satoshisKey, 1_598_918_400, 0x1e0377ae, 52_613_770),
  limit: 0x377aen << 216n,
  limitBits: 0x1e0377ae,
  activation: alwaysActive,
}

/** Bitcoin Core's local test network, with trivial difficulty. */
export const regtest: ChainParameters = {
  ...bitcoin,
  name: 'regtest',
  magic: 0xdab5bffa,
  defaultPort: 18444,
  genesis: genesisBlock(genesisHeadline, satoshisKey, 1_296_688_602, 0x207fffff, 2),
  limit: (1n << 255n) - 1n,
  limitBits: 0x207fffff,
  retargets: false,
  minimumDifficultyGapSeconds: 1_200,
  halvingInterval: 150,
  activation: { ...alwaysActive, segwit: 0 },
}

/**
 * Quorate's own fast chain: a block every ten seconds, a retarget every 36 blocks, and coinbase maturity
 * after five. At first a block takes 65,537 hashes on average. Its clock starts at second 0, like a
 * simulation's virtual time.
 */
export const fast: ChainParameters = {
  ...bitcoin,
  name: 'fast',
  magic: 0x74736166,
  defaultPort: 28444,
  genesis: genesisBlock('A chain that lives fast', new Uint8Array(33), 0, 0x1f00ffff, 105_213),
  limit: (1n << 255n) - 1n,
  limitBits: 0x207fffff,
  retargetInterval: 36,
  targetSpacingSeconds: 10,
  futureLimitSeconds: 120,
  halvingInterval: 10_000,
  coinbaseMaturity: 5,
  activation: { ...alwaysActive, segwit: 0 },
}

/** The chains by name. */
export const chains: readonly ChainParameters[] = [
  mainnet,
  testnet3,
  testnet4,
  signet,
  regtest,
  fast,
]

/** The same chain with simulated mining: the host verifies proof of work. */
export function withoutHashing(parameters: ChainParameters): ChainParameters {
  return { ...parameters, proofOfWork: 'host' }
}

/**
 * The first block, whose coinbase quotes a headline to prove that it was not made earlier. The two
 * pushes ahead of the headline are the difficulty of 2009 and the number 4.
 */
export function genesisBlock(
  headline: string,
  publicKey: Uint8Array,
  time: number,
  bits: number,
  nonce: number,
): Block {
  const quoted = pushOf(Uint8Array.from(headline, (letter) => letter.charCodeAt(0)))
  const coinbase = new Transaction({
    version: 1,
    inputs: [
      {
        previousId: nullIdentifier,
        previousIndex: nullIndex,
        unlockingScript: Uint8Array.of(4, 0xff, 0xff, 0x00, 0x1d, 1, 4, ...quoted),
        sequence: finalSequence,
        witness: [],
      },
    ],
    outputs: [
      {
        value: 50 * satoshisPerCoin,
        lockingScript: Uint8Array.of(...pushOf(publicKey), op.CHECKSIG),
      },
    ],
    lockTime: 0,
  })
  const header = new BlockHeader({
    version: 1,
    previous: nullIdentifier,
    merkleRoot: merkleRoot([coinbase.id]).root,
    time,
    bits,
    nonce,
  })
  return new Block(header, [coinbase])
}
