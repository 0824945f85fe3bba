/** Replays a recording of the specification on Gasper's store, and compares the two after every call. */
import { isDeepStrictEqual } from 'node:util'
import { microsPerSecond, parameterValues } from '../../packages/protocol-api/src/contract/index.ts'
import {
  BeaconState,
  genesisState,
  stateTransition,
  Validator,
} from '../../packages/protocols/src/gasper/beacon-state.ts'
import { ForkChoice } from '../../packages/protocols/src/gasper/fork-choice.ts'
import {
  Attestation,
  AttesterSlashing,
  Block,
  Checkpoint,
  Header,
  ProposerSlashing,
} from '../../packages/protocols/src/gasper/gasper.messages.ts'
import { gasperParameters } from '../../packages/protocols/src/gasper/gasper.parameters.ts'
import { genesis } from '../../packages/protocols/src/gasper/gasper.ts'

type CheckpointJson = { readonly epoch: number; readonly root: string }
type AttestationJson = Pick<Attestation, 'slot' | 'head' | 'validators'> &
  Record<'source' | 'target', CheckpointJson>
type SlashingJson = readonly [AttestationJson, AttestationJson]
type ValidatorJson = Pick<
  Validator,
  'balance' | 'effectiveBalance' | 'inactivityScore' | 'slashed'
> & {
  readonly exitEpoch: number | null
}
type AnchorJson = Pick<
  BeaconState,
  'slot' | 'root' | 'previousTarget' | 'currentTarget' | 'justificationBits'
> &
  Record<'previousJustified' | 'currentJustified' | 'finalized', CheckpointJson> & {
    readonly validators: readonly ValidatorJson[]
  }

interface BlockJson extends Pick<Block, 'slot' | 'proposer' | 'parent'> {
  readonly root: string
  readonly attestations: readonly AttestationJson[]
  readonly attesterSlashings: readonly SlashingJson[]
  readonly slashedProposers: readonly number[]
}

type Call =
  | { readonly call: 'on_tick' | 'set_time'; readonly seconds: number }
  | { readonly call: 'on_block' | 'state_transition'; readonly block: BlockJson }
  | {
      readonly call: 'on_attestation'
      readonly attestation: AttestationJson
      readonly isFromBlock: boolean
    }
  | { readonly call: 'on_attester_slashing'; readonly slashing: SlashingJson }

/** What is compared. A recording has only the parts that apply to the call. */
interface Answer {
  readonly accepted?: boolean
  readonly store?: object
  readonly state?: object | undefined
  readonly validators?: readonly ValidatorJson[] | undefined
}

export interface Recording {
  readonly parameters: { readonly [name: string]: number }
  readonly anchor: AnchorJson
  readonly steps: readonly (Call & Answer)[]
}

type StoreClass = new (...parts: ConstructorParameters<typeof ForkChoice>) => ForkChoice

/** Describes the first step at which the store differs from the specification; undefined if there is none. */
export function firstDifference(
  recording: Recording,
  Store: StoreClass = ForkChoice,
): string | undefined {
  // The fork choice does not use the host. One planted bug asks it for the node's number.
  const store = new Store(
    { self: 1 } as never,
    parameterValues(gasperParameters, recording.parameters),
  )
  let state: BeaconState | undefined = anchorState(recording.anchor)
  store.initializeStore(Block({ ...genesis, id: state.root, slot: state.slot }), state)
  for (const [index, step] of recording.steps.entries()) {
    let accepted = true
    if (step.call === 'state_transition')
      state = state && stateTransition(state, blockOf(step.block, 0), store.parameters)
    else accepted = perform(store, step)
    if (step.call === 'on_block') state = store.blocks.get(step.block.root)?.state
    store.head = store.getHead()
    const ours = { accepted, store: storeJson(store), ...(state && stateJson(state)) }
    for (const part of ['accepted', 'store', 'state', 'validators'] as const) {
      if (step[part] === undefined || isDeepStrictEqual(step[part], ours[part])) continue
      const [expected, actual] = [step[part], ours[part]].map((value) => JSON.stringify(value))
      return `step ${index + 1}, ${step.call} in slot ${store.slot}: ${part} is\n  ${actual}\nbut the specification has\n  ${expected}`
    }
  }
  return undefined
}

function perform(store: ForkChoice, step: Call): boolean {
  switch (step.call) {
    case 'on_block':
    case 'state_transition':
      return store.onBlock(
        blockOf(step.block, (store.blocks.get(step.block.parent)?.block.height ?? 0) + 1),
      )
    case 'on_attestation':
      return store.onAttestation(attestationOf(step.attestation), step.isFromBlock)
    case 'on_attester_slashing':
      return store.onAttesterSlashing(slashingOf(step.slashing))
    case 'on_tick':
      store.onTick(step.seconds * microsPerSecond)
      return true
    case 'set_time':
      store.timeMicros = step.seconds * microsPerSecond
      store.slot = Math.floor(store.timeMicros / store.slotMicros)
      return true
  }
}

const { signature } = genesis

function attestationOf(json: AttestationJson): Attestation {
  return Attestation({
    ...json,
    source: Checkpoint(json.source),
    target: Checkpoint(json.target),
    signature,
  })
}

function slashingOf([first, second]: SlashingJson): AttesterSlashing {
  return AttesterSlashing({ first: attestationOf(first), second: attestationOf(second) })
}

function blockOf(json: BlockJson, height: number): Block {
  const header = (proposer: number, root: string) => Header({ slot: 0, proposer, root, signature })
  return Block({
    ...genesis,
    ...json,
    id: json.root,
    height,
    attestations: json.attestations.map(attestationOf),
    attesterSlashings: json.attesterSlashings.map(slashingOf),
    proposerSlashings: json.slashedProposers.map((index) =>
      ProposerSlashing({ first: header(index, 'a'), second: header(index, 'b') }),
    ),
  })
}

function anchorState(json: AnchorJson): BeaconState {
  return BeaconState({
    ...genesisState(json.root, json.validators.length),
    ...json,
    previousJustified: Checkpoint(json.previousJustified),
    currentJustified: Checkpoint(json.currentJustified),
    finalized: Checkpoint(json.finalized),
    validators: json.validators.map((one) =>
      Validator({ ...one, exitEpoch: one.exitEpoch ?? undefined }),
    ),
  })
}

function storeJson(store: ForkChoice): object {
  return {
    head: store.head,
    justified: { ...store.justified },
    finalized: { ...store.finalized },
    unrealizedJustified: { ...store.unrealizedJustified },
    unrealizedFinalized: { ...store.unrealizedFinalized },
    proposerBoostRoot: store.proposerBoostRoot,
    equivocatingIndices: [...store.equivocatingIndices].sort((left, right) => left - right),
  }
}

function stateJson(state: BeaconState): Pick<Answer, 'state' | 'validators'> {
  return {
    state: {
      justificationBits: state.justificationBits,
      previousJustified: { ...state.previousJustified },
      currentJustified: { ...state.currentJustified },
      finalized: { ...state.finalized },
    },
    validators: state.validators.map((one) => ({ ...one, exitEpoch: one.exitEpoch ?? null })),
  }
}
