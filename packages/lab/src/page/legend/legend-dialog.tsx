import type { RecordedNodeState } from '@quorate/lab-recorder'
import type { MessageSummary, NodeSummary } from '@quorate/protocol-api'
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { Dialog } from '../../ui/dialog.tsx'
import { usePalette } from '../../ui/palette.ts'
import { Entry } from '../logs.tsx'
import { NodeMark } from '../network/node-mark.tsx'
import { paintHead } from '../space-time/paint-head.ts'
import { paintLoss } from '../space-time/paint-tile.ts'
import './legend.css'

type Row = readonly [symbol: ComponentChildren, term: string, meaning: string]

/** The symbols are drawn by the code that draws the run, so that the two cannot differ. */
const sections: { readonly [title: string]: readonly Row[] } = {
  Nodes: [
    [node('leader'), 'Filled', 'a leader, or a node that has decided'],
    [node('follower'), 'Outlined', 'a follower'],
    [node('candidate'), 'Dashed', 'a candidate, or a node that is collecting votes'],
    [node('follower', { condition: 'down' }), 'Crossed out', 'crashed'],
    [node('follower', { condition: 'paused' }), 'Two bars', 'paused'],
    [node('follower', { byzantineStrategy: 'twins' }), 'Split', 'Byzantine: it may lie'],
  ],
  Messages: [
    [message('request'), 'Hollow diamond', 'asks for a vote or a promise'],
    [message('vote'), 'Solid diamond', 'gives a vote or a promise'],
    [message('data'), 'Triangle and square', 'carries log entries, a block or a proposal'],
    [message('response'), 'Open arrow', 'a reply'],
    [message('heartbeat'), 'Triangle', 'a heartbeat, or any other message'],
    [message('lost'), 'Cross', 'lost'],
  ],
  'Around the nodes': [
    [timer(), 'Arc', 'the time left until the node’s timer expires'],
    [pips(), 'Dots', 'the votes that it has, or the nodes that a leader can reach'],
    [partition(), 'Dashed line', 'a partition, which no message crosses'],
    [colours(), 'Colour', 'the term, view, ballot or block that it belongs to'],
  ],
  'Log entries': [
    [entry('k3=7'), 'Underlined', 'committed. The bold number is its term or view'],
    [entry('k3=7', false), 'Dashed', 'stored, but not known to be committed'],
    [<span key="kept" class="entry kept" />, 'Grey', 'compacted into a snapshot'],
    [
      entry('k3→7'),
      'Commands',
      'k3=7 writes 7 to key k3, k3→7 does so by compare-and-swap, k3? reads, and −k3 deletes',
    ],
    [entry('no-op'), 'No-op', 'an entry without a command'],
  ],
}

const words = {
  Property:
    'a guarantee of the protocol, such as “at most one leader in each term”. The strip at the top checks the properties as the run goes on',
  'Random seed':
    'the number that decides every random choice, such as delays and timeouts. The same seed gives the same run',
  'New random seed':
    'reseeds the run at the cursor. The past stays the same, and the rest of the run is drawn again',
}

/** Explains the symbols of the network and the logs, and the lab's words. */
export default function LegendDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title="Legend" class="legend-dialog" onClose={onClose}>
      <div class="legend-sections">
        {Object.entries(sections).map(([title, rows]) => (
          <section key={title}>
            <h3>{title}</h3>
            <ul>
              {rows.map(([symbol, term, meaning]) => (
                <li key={term}>
                  <span aria-hidden="true">{symbol}</span>
                  <p>
                    <b>{term}:</b> {meaning}
                  </p>
                </li>
              ))}
            </ul>
          </section>
        ))}
        <section class="legend-words">
          <h3>Words</h3>
          {Object.entries(words).map(([term, meaning]) => (
            <p key={term}>
              <b>{term}:</b> {meaning}
            </p>
          ))}
        </section>
      </div>
    </Dialog>
  )
}

function drawing(content: ComponentChildren) {
  return (
    <svg aria-hidden="true" width="56" height="32" viewBox="-28 -16 56 32">
      {content}
    </svg>
  )
}

function node(status: NonNullable<NodeSummary['status']>, more: Partial<RecordedNodeState> = {}) {
  const at: RecordedNodeState = {
    atMicros: 0,
    condition: 'up',
    summary: { status, role: '', period: { name: 'term', number: 1 } },
    timer: undefined,
    byzantineStrategy: undefined,
    ...more,
  }
  return drawing(<NodeMark name="" at={at} radius={13} />)
}

function timer() {
  return drawing(
    <>
      <circle class="timer" r="13" />
      <circle class="timer left" r="13" transform="rotate(-90)" stroke-dasharray="54 82" />
    </>,
  )
}

function pips() {
  return drawing(
    <g class="pips t1">
      {[-18, -9, 0, 9, 18].map((x) => (
        <circle key={x} class={x <= 0 ? 'full' : ''} cx={x} r="3" />
      ))}
    </g>,
  )
}

function partition() {
  return drawing(<path class="cut" d="M-20 0H21" />)
}

function colours() {
  return drawing(
    ['t1', 't2', 't3'].map((tone, index) => (
      <circle key={tone} class={`swatch ${tone}`} cx={15 * (index - 1)} r="5.5" />
    )),
  )
}

function entry(text: string, isCommitted = true) {
  return <Entry cell={{ period: 1, text }} isCommitted={isCommitted} />
}

function message(kind: MessageSummary['kind'] | 'lost') {
  return <Message kind={kind} />
}

function Message({ kind }: { readonly kind: MessageSummary['kind'] | 'lost' }) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const palette = usePalette()
  useLayoutEffect(() => {
    const ctx = canvas.current?.getContext('2d')
    if (!ctx) return
    ctx.reset()
    ctx.setTransform(5, 0, 0, 5, 135, 48)
    ctx.fillStyle = palette.t1
    ctx.strokeStyle = palette.t1
    ctx.fillRect(-24, -0.3, 23, 0.6)
    if (kind === 'lost') paintLoss(ctx, palette.fault, 0, 0, new Map())
    else paintHead(ctx, kind, palette.paper)
  }, [kind, palette])
  return <canvas ref={canvas} width="168" height="96" />
}
