import type { Identifier } from '../identifier.ts'

/**
 * Script's rules have grown by soft forks, so each is switched on by a flag. The names are Bitcoin
 * Core's. Only this file decides which flags apply where.
 */
export type ScriptFlag = (typeof consensusFlags)[number] | (typeof policyFlags)[number]

/** The rules in force for one script. */
export type ScriptFlags = ReadonlySet<ScriptFlag>

/** The flags that consensus requires once their soft fork is active. */
const consensusFlags = [
  'P2SH', // BIP16
  'DERSIG', // BIP66
  'CHECKLOCKTIMEVERIFY', // BIP65
  'CHECKSEQUENCEVERIFY', // BIP112
  'NULLDUMMY', // BIP147
  'WITNESS', // BIP141, BIP143
  'TAPROOT', // BIP341, BIP342
] as const

/** The flags that only mempool policy requires. */
const policyFlags = [
  'STRICTENC',
  'LOW_S',
  'SIGPUSHONLY',
  'MINIMALDATA',
  'CLEANSTACK',
  'MINIMALIF',
  'NULLFAIL',
  'WITNESS_PUBKEYTYPE',
  'CONST_SCRIPTCODE',
  'DISCOURAGE_UPGRADABLE_NOPS',
  'DISCOURAGE_UPGRADABLE_WITNESS_PROGRAM',
  'DISCOURAGE_UPGRADABLE_TAPROOT_VERSION',
  'DISCOURAGE_OP_SUCCESS',
  'DISCOURAGE_UPGRADABLE_PUBKEYTYPE',
] as const

/**
 * The flags for mempool acceptance (STANDARD_SCRIPT_VERIFY_FLAGS). SIGPUSHONLY is not among them,
 * because the standardness check of the transaction already requires push-only scriptSigs.
 */
export const mempoolScriptFlags: ScriptFlags = new Set<ScriptFlag>(
  [...consensusFlags, ...policyFlags].filter((flag) => flag !== 'SIGPUSHONLY'),
)

/**
 * Historical blocks that violate a later soft fork. Of P2SH, WITNESS and TAPROOT, only the listed flags
 * apply.
 */
const exceptions: ReadonlyMap<Identifier, readonly ScriptFlag[]> = new Map<
  Identifier,
  readonly ScriptFlag[]
>([
  // One of mainnet for BIP16 and one for taproot; one of testnet3 for BIP16.
  ['00000000000002dc756eebf4f49723ed8d30cc28a5f108eb94b1ba88ac4f9c22', []],
  ['0000000000000000000f14c35b2d841e986ab5441de8c585d5ffe55ea1e395ad', ['P2SH', 'WITNESS']],
  ['00000000dd30457c001f4095d208cc1296b0eed002427aa599874af7a432b105', []],
])

const withoutExceptions: readonly ScriptFlag[] = ['P2SH', 'WITNESS', 'TAPROOT']

/**
 * The rules for the scripts of the block at this height (GetBlockScriptFlags in Bitcoin Core). P2SH,
 * witnesses and taproot apply from the first block on, since only three historical blocks violate them.
 * @param blockId the block's hash, if it has one yet
 */
export function blockScriptFlags(
  { activation }: { readonly activation: ActivationHeights },
  height: number,
  blockId?: Identifier,
): ScriptFlags {
  const flags = new Set(
    blockId === undefined ? withoutExceptions : (exceptions.get(blockId) ?? withoutExceptions),
  )
  if (height >= activation.bip66) flags.add('DERSIG')
  if (height >= activation.bip65) flags.add('CHECKLOCKTIMEVERIFY')
  if (height >= activation.csv) flags.add('CHECKSEQUENCEVERIFY')
  if (height >= activation.segwit) flags.add('NULLDUMMY')
  return flags
}

/** The heights at which Bitcoin's soft forks activate. */
export interface ActivationHeights {
  /** BIP34: the coinbase begins with the height. */
  readonly bip34: number
  /** BIP65 and BIP66: CHECKLOCKTIMEVERIFY and strict DER, and the minimum block versions. */
  readonly bip65: number
  readonly bip66: number
  /** BIP68, BIP112 and BIP113: relative lock times, and lock times by the median time. */
  readonly csv: number
  /** BIP141: witnesses. */
  readonly segwit: number
}
