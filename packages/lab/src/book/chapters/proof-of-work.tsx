import { BlockHeader, mainnet, nullIdentifier } from '@quorate/bitcoin-rules'
import { sha256, toHex } from '@quorate/protocol-api'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { Button, Choice, Controls, Narration } from '../controls.tsx'
import type { FigureProps } from '../figure.ts'
import { headerOf, isMined, mine, useMining } from './pictures/mining.ts'
import './proof-of-work.css'

export function hashOfText(text: string): string {
  return toHex(sha256(new TextEncoder().encode(text)))
}

export function changedDigits(one: string, other: string): number {
  return [...one].filter((digit, i) => digit !== other[i]).length
}

export function HashFunction() {
  const [[text, before], setTexts] = useState<[string, string?]>(['A pays B 5 coins'])
  const hash = hashOfText(text)
  return (
    <>
      <label class="hash-input">
        Type anything
        <input
          value={text}
          spellcheck={false}
          onInput={({ currentTarget }) => setTexts([currentTarget.value, text])}
        />
      </label>
      <dl class="block-fields">
        <Field name="its hash">
          <Hash hash={hash} />
        </Field>
      </dl>
      <Narration>
        {before === undefined
          ? 'Change one letter, and watch the hash.'
          : `That edit changed ${changedDigits(hash, hashOfText(before))} of the 64 digits.`}
      </Narration>
    </>
  )
}

export const payments = ['A pays B 5 coins', 'C pays A 2 coins']
export const difficulties = [2, 3, 4]

export function MineBlock({ isVisible }: FigureProps) {
  const [chosen, choose] = useState(1)
  const [nonce, setNonce] = useState(0)
  const zeros = difficulties[chosen] ?? 0
  const header = headerOf(mainnet.genesis.header.id, payments, zeros, nonce)
  const [isMining, setMining] = useMining(header, setNonce, isVisible)
  const average = `On average it takes ${(16 ** zeros).toLocaleString('en')} tries.`
  const onChoose = (index: number) => {
    choose(index)
    setNonce(0)
  }
  return (
    <>
      <BlockContents header={header}>
        <Field name="transactions">
          {payments.map((payment) => (
            <div key={payment}>{payment}</div>
          ))}
        </Field>
      </BlockContents>
      <Narration>
        {isMined(header)
          ? `Found, after ${(nonce + 1).toLocaleString('en')} tries. ${average} Checking it takes one.`
          : `The hash must begin with ${zeros} zeros. ${average}`}
      </Narration>
      <Controls>
        <MineButton {...{ header, isMining, setMining }} onReset={() => setNonce(0)} />
        <Choice
          label="Difficulty"
          options={difficulties.map((count) => `${count} zeros`)}
          {...{ chosen, onChoose }}
        />
      </Controls>
    </>
  )
}

export const lastGenesisTries = 30_000

export function GenesisBlock({ isVisible }: FigureProps) {
  const real = mainnet.genesis.header
  const [nonce, setNonce] = useState(real.nonce - lastGenesisTries)
  const header = new BlockHeader({ ...real, nonce })
  const [isMining, setMining] = useMining(header, setNonce, isVisible)
  return (
    <>
      <BlockContents header={header}>
        <Field name="time">{new Date(real.time * 1_000).toUTCString()}</Field>
        <Field name="transactions">50 new coins to the miner</Field>
      </BlockContents>
      <Narration>
        {isMined(header)
          ? 'This is the hash of Bitcoin’s first block, which every Bitcoin node in the world knows.'
          : `The winning nonce lies beyond two billion. We have left you the last ${lastGenesisTries.toLocaleString('en')} tries.`}
      </Narration>
      <Controls>
        <MineButton
          {...{ header, isMining, setMining }}
          onReset={() => setNonce(real.nonce - lastGenesisTries)}
        />
      </Controls>
    </>
  )
}

export interface Entry {
  readonly payers: string
  readonly amount: string
  readonly nonce: number
}

/** Each block refers to the current hash of the block before it. */
export function chainOf(entries: readonly Entry[]): BlockHeader[] {
  const headers: BlockHeader[] = []
  for (const { payers, amount, nonce } of entries)
    headers.push(
      headerOf(headers.at(-1)?.id ?? nullIdentifier, [`${payers} ${amount} coins`], 3, nonce),
    )
  return headers
}

export function minedEntries(): Entry[] {
  const entries = [
    { payers: 'A pays B', amount: '5', nonce: 0 },
    { payers: 'B pays C', amount: '3', nonce: 0 },
    { payers: 'C pays A', amount: '1', nonce: 0 },
  ]
  for (const [i, entry] of entries.entries())
    entry.nonce = mine(chainOf(entries)[i] as BlockHeader).nonce
  return entries
}

export function Tampering({ isVisible }: FigureProps) {
  const [entries, setEntries] = useState(minedEntries)
  const change = (index: number, part: Partial<Entry>) =>
    setEntries(entries.map((entry, i) => (i === index ? { ...entry, ...part } : entry)))
  const headers = chainOf(entries)
  const broken = headers.findIndex((header) => !isMined(header))
  // Mining stops after each block, so that the reader sees that the next one is still invalid.
  const [target, setTarget] = useState(0)
  const [isMining, setMining] = useMining(
    headers[target] as BlockHeader,
    (nonce) => change(target, { nonce }),
    isVisible,
  )
  const tamper = () => change(0, { amount: entries[0]?.amount === '50' ? '500' : '50' })
  const mineNext = () => {
    setTarget(broken)
    setMining(!isMining)
  }
  return (
    <>
      <ol class="small-chain">
        {headers.map((header, i) => (
          <li key={i} class={isMined(header) ? 'block-frame is-mined' : 'block-frame is-invalid'}>
            <label>
              <b>Block {i + 1}</b>
              <span>
                {entries[i]?.payers}{' '}
                <input
                  value={entries[i]?.amount}
                  inputMode="numeric"
                  maxLength={6}
                  onInput={({ currentTarget }) => change(i, { amount: currentTarget.value })}
                />{' '}
                coins
              </span>
            </label>
            <dl class="block-fields">
              <Field name="previous">
                <Hash hash={header.previous.slice(0, 8)} />
              </Field>
              <Field name="nonce">{header.nonce}</Field>
              <Field name="hash">
                <Hash hash={header.id.slice(0, 8)} />
              </Field>
            </dl>
          </li>
        ))}
      </ol>
      <Narration>
        {broken < 0
          ? 'All three hashes begin with three zeros, so the chain is valid. You can change any amount.'
          : `The hash of block ${broken + 1} lacks its zeros. Every node would reject the chain from there on.`}
      </Narration>
      <Controls>
        <Button kind="primary" onClick={broken < 0 ? tamper : mineNext}>
          {isMining
            ? 'Stop'
            : broken < 0
              ? 'Change the amount in block 1'
              : `Mine block ${broken + 1} again`}
        </Button>
      </Controls>
    </>
  )
}

function BlockContents({
  header,
  children,
}: {
  readonly header: BlockHeader
  readonly children: ComponentChildren
}) {
  return (
    <dl class={isMined(header) ? 'block-frame block-fields is-mined' : 'block-frame block-fields'}>
      {children}
      <Field name="nonce">{header.nonce.toLocaleString('en')}</Field>
      <Field name="hash">
        <Hash hash={header.id} />
      </Field>
    </dl>
  )
}

function Field({
  name,
  children,
}: {
  readonly name: string
  readonly children: ComponentChildren
}) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  )
}

function Hash({ hash }: { readonly hash: string }) {
  const rest = hash.replace(/^0+/, '')
  return (
    <span class="hash-digits">
      <b>{hash.slice(0, hash.length - rest.length)}</b>
      {rest}
    </span>
  )
}

interface MineButtonProps {
  readonly header: BlockHeader
  readonly isMining: boolean
  readonly setMining: (isMining: boolean) => void
  readonly onReset: () => void
}

function MineButton({ header, isMining, setMining, onReset }: MineButtonProps) {
  const isDone = isMined(header)
  return (
    <button
      type="button"
      class="figure-button is-primary"
      onClick={isDone ? onReset : () => setMining(!isMining)}
    >
      {isDone ? 'Reset' : isMining ? 'Stop' : 'Mine'}
    </button>
  )
}
