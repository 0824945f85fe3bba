import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'

/** The relative path from this page to the site's root. */
export function siteRoot(): string {
  return document.body.dataset.root ?? ''
}

/** The row under a figure. With a scenario, it ends in a link to that run in the lab. */
export function Controls({
  children,
  address,
}: {
  readonly children: ComponentChildren
  readonly address?: string | undefined
}) {
  return (
    <div class="figure-controls">
      {children}
      {address !== undefined && (
        <a class="to-lab" href={`${siteRoot()}lab.html#${address}`}>
          Open in the lab
        </a>
      )}
    </div>
  )
}

/** The line that says what the figure shows now. It keeps its height, so the page does not move. */
export function Narration({ children }: { readonly children: ComponentChildren }) {
  return (
    <p class="narration" aria-live="polite">
      {children}
    </p>
  )
}

/** Without `onClick` it is disabled, but keeps the focus. */
export function Button(props: {
  readonly onClick: (() => unknown) | undefined | false
  readonly kind?: 'primary' | 'quiet'
  readonly children: ComponentChildren
}) {
  const { onClick, kind, children } = props
  return (
    <button
      type="button"
      class={kind ? `figure-button is-${kind}` : 'figure-button'}
      aria-disabled={!onClick}
      onClick={onClick || undefined}
    >
      {children}
    </button>
  )
}

export function BackButton({ onClick }: { readonly onClick: (() => void) | undefined }) {
  return (
    <Button onClick={onClick}>
      <span aria-hidden="true">‹ </span>Back
    </Button>
  )
}

export function NextButton(props: {
  readonly onClick: (() => void) | undefined
  readonly kind?: 'primary'
}) {
  return (
    <Button {...props}>
      Next step<span aria-hidden="true"> ›</span>
    </Button>
  )
}

/** A handler that makes the arrow keys, and the keys that a presenter's remote sends, act as Back and Next. */
export function onArrowKeys(back: () => void, next: () => void) {
  const actions = new Map([
    ['ArrowLeft', back],
    ['ArrowRight', next],
  ])
  const remote = new Map([
    ['PageUp', back],
    ['PageDown', next],
  ])
  return (event: KeyboardEvent) => {
    const { key, target, altKey, ctrlKey, metaKey, defaultPrevented } = event
    const action = actions.get(key) ?? (document.fullscreenElement ? remote.get(key) : undefined)
    const usesArrows = (target as Element).matches('input:not([role=switch]), select')
    if (!action || usesArrows || defaultPrevented || altKey || ctrlKey || metaKey) return
    event.preventDefault()
    action()
  }
}

interface ChoiceProps {
  /** For screen readers. */
  readonly label: string
  readonly options: readonly string[]
  readonly chosen: number
  readonly onChoose: (index: number) => void
  /** Whether choosing is the figure's own action. */
  readonly isPrimary?: boolean
}

/** One of a few options, as radio buttons that look like tabs. */
export function Choice({ label, options, chosen, onChoose, isPrimary }: ChoiceProps) {
  const name = useId()
  return (
    <fieldset class={isPrimary ? 'figure-choice is-primary' : 'figure-choice'} aria-label={label}>
      {options.map((option, index) => (
        <label key={option}>
          <input
            type="radio"
            name={`${name} ${options.join()}`}
            checked={index === chosen}
            onChange={() => onChoose(index)}
          />
          <span>{option}</span>
        </label>
      ))}
    </fieldset>
  )
}

interface SliderProps {
  readonly label: string
  readonly value: number
  readonly min: number
  readonly max: number
  readonly step?: number
  /** The value in words (default: the number). */
  readonly text?: string
  readonly onInput: (value: number) => void
}

export function Slider({
  label,
  value,
  min,
  max,
  step = 1,
  text = String(value),
  onInput,
}: SliderProps) {
  return (
    <label class="figure-slider">
      <span>
        {label}: <b>{text}</b>
      </span>
      <input
        type="range"
        {...{ min, max, step, value }}
        aria-valuetext={text}
        onInput={({ currentTarget }) => onInput(Number(currentTarget.value))}
      />
    </label>
  )
}
