import {
  durable,
  type FieldValues,
  map,
  type RequestId,
  text,
  withFields,
} from '@quorate/protocol-api'
import { transactionRefusal } from '@quorate/protocol-api/contract/chain-state'
import type { ChainCommand } from '@quorate/protocols/chains/chain-node'
import { transactionIdOf } from '@quorate/protocols/chains/mempool'
import type { ChainRecord, NodeBlock, SealedBlock } from '../messages.ts'
import { RuleError } from '../rules.ts'
import type { RulesNode } from '../rules-node.ts'
import { BlockStates, type State } from './block-states.ts'
import { admitIfValid, revalidateMempool } from './valid-mempool.ts'

// Only the nodes of a chain with a state get these fields, so other chains keep their traces and their data directories.

const stateFields = {
  /** What the mempool's transactions change in the head's state, as JSON by key. */
  mempoolChanges: map(text, text),
  /** The block that a reorg undid last, for each transaction that was in such a block. */
  undoneIn: durable(map(text, text)),
}

/** A node of a chain that has a state. */
export interface StateNode extends RulesNode, FieldValues<typeof stateFields> {
  /** @throws RuleError if the rules refuse a transaction of the block's chain */
  stateAfter(block: NodeBlock): State
  onRuleFailure(error: RuleError): void
}

/** Adds the state, and the rules that change it, to a miner or a signer. */
export function withState<Class extends typeof RulesNode>(base: Class): Class {
  return class NodeWithState extends withFields(base as typeof RulesNode, stateFields) {
    override propose(command: ChainCommand, request: RequestId): void {
      const reason = admitIfValid(this, command.transaction, true)
      if (reason === undefined) super.propose(command, request)
      else this.host.reply(request, transactionRefusal(reason))
    }

    override admit(transaction: Uint8Array): void {
      admitIfValid(this, transaction)
    }

    override flawOf(block: NodeBlock): string | undefined {
      return super.flawOf(block) ?? execute(this, block)
    }

    override store(block: NodeBlock): void {
      // The node's own blocks do not pass `flawOf`, and an invalid block must not reach the disk.
      this.stateAfter(block)
      super.store(block)
    }

    override followHead(): void {
      const { arrivals, activeChain, head } = this
      const tipId = activeChain.at(-1) as string
      this.stateAfter(head)
      super.followHead()
      if (tipId !== this.activeChain.at(-1)) revalidateMempool(this, arrivals)
    }

    override apply(record: ChainRecord): void {
      const before = this.headId
      super.apply(record)
      noteUndoneBlocks(this, before)
    }

    /** Any client can make a rule fail, and that must not stop a real node. A search for bugs has no log, and stops. */
    onRuleFailure(error: RuleError): void {
      if (!this.host.warn) throw error
      this.host.warn('the rules', error.message)
    }

    stateAfter(block: NodeBlock): State {
      const flaw = execute(this, block)
      if (flaw === undefined) return statesOf(this).after(block)
      throw new RuleError(
        `the block at height ${block.height} that this node has made or stored is invalid: ${flaw}. If you have changed the rules, go back to the old rules, make the change apply only above the heads of all nodes (this one is at height ${this.head.height}), or start with an empty data directory. Otherwise check that the rule apply is pure`,
      )
    }
  } as unknown as Class
}

/** Undefined if the chain has no state, or if the block makes a rule fail, as an attacker's secret block may. */
export function stateIfAny(
  node: RulesNode,
  block: NodeBlock,
): { readonly value: State } | undefined {
  try {
    return 'stateAfter' in node ? { value: (node as StateNode).stateAfter(block) } : undefined
  } catch (error) {
    if (error instanceof RuleError) return undefined
    throw error
  }
}

export function statesOf({ host: { arena }, rules }: RulesNode): BlockStates {
  if (!arena.has('block states')) arena.set('block states', new BlockStates(rules))
  return arena.get('block states') as BlockStates
}

function execute(node: StateNode, block: NodeBlock): string | undefined {
  return statesOf(node).execute(
    block,
    (valid) => node.cached(valid),
    (error) => node.onRuleFailure(error),
  )
}

/** It reads only stored blocks, because the host also calls `apply` to replay the log. */
function noteUndoneBlocks(node: StateNode, oldHeadId: string): void {
  if (oldHeadId === '') return
  const blockOf = (id: string) => node.blockOf(id) as SealedBlock
  let [old, current] = [blockOf(oldHeadId), blockOf(node.headId)]
  while (old.id !== current.id) {
    if (current.height > old.height) current = blockOf(current.parent)
    else {
      for (const one of old.transactions) node.undoneIn.set(transactionIdOf(node, one), old.id)
      old = blockOf(old.parent)
    }
  }
}
