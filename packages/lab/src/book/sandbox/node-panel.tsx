import { pluralize } from '@quorate/primitives/quantity'
import type { NodeId } from '@quorate/protocol-api'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { Switch } from '../kit/game-controls.tsx'
import { type Value, values } from '../kit/values.ts'
import { payees } from '../landing/payees.ts'
import { samsNode, stranger } from './network/actions.ts'
import {
  type ChainView,
  finalDepth,
  type NodeView,
  type Snapshot,
  shownBlocks,
} from './network/snapshot.ts'
import { nodeName } from './phrases.ts'
import type { SandboxControl } from './use-session.ts'

interface PanelProps {
  readonly id: NodeId
  readonly control: SandboxControl
}

/** One node's copy of the accounts, with its controls. */
export function NodePanel({ id, control }: PanelProps) {
  const { snapshot, session, act, isSuggested } = control
  const node = snapshot.nodes[id]
  const name = id === stranger ? 'Stranger' : capitalize(nodeName(id))
  const toggle = { kind: node ? 'off' : 'on', node: id } as const
  return (
    <fieldset class={node ? 'sandbox-node' : 'sandbox-node is-off'} aria-label={name}>
      <div class={isSuggested(toggle) ? 'sandbox-name is-suggested' : 'sandbox-name'}>
        {session.offers('switches') ? (
          <Switch isOn={node !== undefined} onToggle={() => act(toggle)}>
            <b>{name}</b>
          </Switch>
        ) : (
          <b>{name}</b>
        )}
        <small>{roleOf(id, snapshot)}</small>
      </div>
      {node && <Balances node={node} />}
      {node?.chain && session.hasBegun && <Chain chain={node.chain} />}
      {id === samsNode && <SecretBranch cheating={snapshot.cheating} />}
      {node && session.hasBegun && (
        <div class="sandbox-payments">
          {values.map((payee) => (
            <Payment key={payee} {...{ id, control, node, payee }} />
          ))}
        </div>
      )}
    </fieldset>
  )
}

function roleOf(id: NodeId, snapshot: Snapshot): string {
  const node = snapshot.nodes[id]
  if (!node) return 'switched off'
  if (node.chain) return `${node.chain.percent}% of the power`
  if (id === stranger) return 'not a member'
  const role = id === snapshot.leader ? 'leader' : 'member'
  return id === samsNode && snapshot.cheating ? `cheating ${role}` : role
}

function Balances({ node: { balances } }: { readonly node: NodeView }) {
  return (
    <dl class="sandbox-balances">
      {(['Sam', ...values] as const).map((account) => (
        <div
          key={account}
          class={
            balances[account] > 0 ? `has-money tone-${account === 'Sam' ? 'ink' : account}` : ''
          }
        >
          <dt>{account === 'Sam' ? account : payees[account]}</dt>
          <dd>${balances[account]}</dd>
        </div>
      ))}
    </dl>
  )
}

/** The block with a payment has its payee's colour, and the stranger's blocks are black. */
function Chain({ chain }: { readonly chain: ChainView }) {
  return (
    <p class="sandbox-chain">
      <span key={chain.length}>
        {chain.lastBlocks.map(({ id, payee, miner }) => (
          <i key={id} class={payee ? `tone-${payee}` : miner === stranger ? 'tone-ink' : ''} />
        ))}
      </span>
      <small>{pluralize(chain.length, 'block')}</small>
    </p>
  )
}

function SecretBranch({ cheating }: Pick<Snapshot, 'cheating'>) {
  if (cheating?.stage !== 'mining') return null
  const { secretBlocks, secretPayee } = cheating
  const heights = Array.from({ length: secretBlocks }, (_, height) => height).slice(-shownBlocks)
  return (
    <p class="sandbox-chain">
      <span key={secretBlocks}>
        {heights.map((height) => (
          <i key={height} class={`tone-${height === 0 ? secretPayee : 'fault'}`} />
        ))}
      </span>
      <small class="fault">{secretBlocks} secret</small>
    </p>
  )
}

/** The button that sends a payment. Afterwards it shows the payment's status, and so keeps the keyboard's focus. */
function Payment(props: PanelProps & { readonly node: NodeView; readonly payee: Value }) {
  const { id, control, node, payee } = props
  const status = node.payments[payee]
  const action = { kind: 'pay', payee, node: id } as const
  const depth = status === 'pending' && node.chain?.depth
  const look = status ?? (control.isSuggested(action) ? 'primary' : 'unsent')
  return (
    <button
      type="button"
      class={`sandbox-payment tone-${payee} is-${look}`}
      aria-disabled={status !== undefined}
      onClick={status ? undefined : () => control.act(action)}
    >
      {status ? (
        <>
          {payees[payee]}
          {depth ? ` ${depth}/${finalDepth}` : ''}: <b>{status}</b>
        </>
      ) : (
        `Pay ${payees[payee]}`
      )}
    </button>
  )
}
