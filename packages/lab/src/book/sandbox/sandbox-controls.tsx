import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { linkReach } from '../../page/share/link-reach.ts'
import { Button, Choice } from '../controls.tsx'
import type { Hint } from './challenges.ts'
import { protocolNames, protocolTitles, samsNode, samsShares } from './network/actions.ts'
import { linkTo, type SandboxControl } from './use-session.ts'

interface Props {
  readonly control: SandboxControl
}

/** The suggestions that get a button next to the hint, since their own control may be off the screen. */
const shortcuts: Record<Exclude<Hint['control'] & string, 'cheat'>, string> = {
  raft: 'Replay under Raft',
  pbft: 'Replay under PBFT',
  nakamoto: 'Replay under Nakamoto consensus',
  restart: 'Try again',
  next: 'Next challenge',
  'more power': 'Give Sam more power',
  rewind: 'Watch it from the start',
  redo: 'Next action',
}

/** A button that is black while the hint suggests it. */
function HintedButton(
  props: Props & {
    readonly name: Hint['control']
    readonly onClick: (() => void) | undefined | false
    readonly children: ComponentChildren
  },
) {
  const { control, name, ...button } = props
  return <Button {...button} {...(control.isSuggested(name) && { kind: 'primary' })} />
}

/** The actions that concern no single node. */
export function NetworkControls({ control }: Props) {
  const { session, snapshot, act, change, hint } = control
  const toggle = { kind: snapshot.isCut ? 'heal' : 'cut' } as const
  const wait = { kind: 'wait' } as const
  return (
    <div class="figure-controls game-actions">
      {typeof hint.control === 'string' && hint.control !== 'cheat' && (
        <Button kind="primary" onClick={() => change(() => session.followHint())}>
          {shortcuts[hint.control]}
        </Button>
      )}
      <HintedButton control={control} name={toggle} onClick={() => act(toggle)}>
        {snapshot.isCut ? 'Heal' : 'Cut'} the network
      </HintedButton>
      {session.offers('wait') && (
        <HintedButton control={control} name={wait} onClick={() => act(wait)}>
          Let time pass
        </HintedButton>
      )}
      {session.offers('cheat') && <CheatControl control={control} />}
    </div>
  )
}

function CheatControl({ control }: Props) {
  const { session, snapshot, act, change } = control
  const latest = session.run.actions.findLast((action) => action.kind === 'cheat')
  const percent = latest?.percent ?? session.chosenShare
  if (!latest && !snapshot.nodes[samsNode])
    return <span class="sandbox-cheat">Sam cannot cheat while his node is off.</span>
  return (
    <div class="sandbox-cheat">
      <HintedButton
        control={control}
        name="cheat"
        onClick={!latest && (() => act({ kind: 'cheat', percent }))}
      >
        {latest ? 'Sam cheats' : 'Let Sam cheat'}
      </HintedButton>
      {snapshot.protocol === 'nakamoto' && (
        <span class="game-viewer">
          with
          <select
            aria-label="Sam’s share of the power"
            value={percent}
            onChange={({ currentTarget }) => {
              session.chosenShare = Number(currentTarget.value)
              change(() => latest && session.act({ kind: 'cheat', percent: session.chosenShare }))
            }}
          >
            {samsShares.map((share) => (
              <option key={share} value={share}>
                {share}%
              </option>
            ))}
          </select>
          of the power
        </span>
      )}
    </div>
  )
}

export function ProtocolSwitch({ control: { session, change } }: Props) {
  return (
    <div class="figure-controls game-actions">
      Replay your actions under
      <Choice
        label="Protocol"
        options={Object.values(protocolTitles)}
        chosen={protocolNames.indexOf(session.run.protocol)}
        onChoose={(index) => change(() => session.switchTo(protocolNames[index] ?? 'nakamoto'))}
      />
    </div>
  )
}

/** Undo and Redo, a new start, and the link. */
export function RunControls({ control }: Props) {
  const { session, change } = control
  const [shared, setShared] = useState<{ href: string; isCopied: boolean }>()
  const link = linkTo(session)
  const share = async () => {
    const { href } = link
    // A page that is served without TLS has no clipboard.
    const copying = navigator.clipboard?.writeText(href).then(() => true)
    setShared({ href, isCopied: (await copying?.catch(() => false)) ?? false })
  }
  const goOn = () => change(() => session.nextChallenge())
  const showAll = () => change(() => session.showAllControls())
  return (
    <>
      <div class="figure-controls game-buttons">
        <Button kind="quiet" onClick={session.canUndo && (() => change(() => session.undo()))}>
          Undo
        </Button>
        <Button kind="quiet" onClick={session.canRedo && (() => change(() => session.redo()))}>
          Redo
        </Button>
        <Button
          kind="quiet"
          onClick={session.run.actions.length > 0 && (() => change(() => session.restart()))}
        >
          Start again
        </Button>
        <Button kind="quiet" onClick={share}>
          Copy a link
        </Button>
        <Button kind="quiet" onClick={session.offers('stranger') ? goOn : showAll}>
          {session.offers('stranger') ? 'Another challenge' : 'Show all controls'}
        </Button>
      </div>
      <p class="sandbox-link" role="status">
        {shared?.href === link.href && (
          <>
            {shared.isCopied
              ? 'Copied. This link repeats your run'
              : 'Copy this link to repeat your run'}
            : <code>{link.href}</code> {reachOf(link)}
          </>
        )}
      </p>
    </>
  )
}

function reachOf({ protocol, hostname }: URL): string {
  if (protocol === 'file:')
    return 'Others need their own copy of this file, and must add the part from # on to its address.'
  const reach = linkReach(hostname)
  return reach === 'anyone'
    ? ''
    : `It works only on ${reach}. To send it to others, publish the site first.`
}
