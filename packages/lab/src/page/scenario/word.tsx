import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

/** A word in the scenario's sentence that is a drop-down list. */
export function ChoiceWord({
  name,
  text,
  value,
  onChoose,
  children,
}: {
  readonly name: string
  /** The choice as it appears in the sentence. */
  readonly text: string
  readonly value: string
  readonly onChoose: (value: string) => void
  /** The options. */
  readonly children: ComponentChildren
}) {
  return (
    <span class="word">
      <span aria-hidden="true" class="shown">
        {text}
      </span>
      <select
        aria-label={name}
        value={value}
        onChange={(event) => onChoose(event.currentTarget.value)}
      >
        {children}
      </select>
    </span>
  )
}

/** A word that is a number field. It takes effect on Enter, or when it loses focus. */
export function NumberWord({
  name,
  value,
  onChoose,
}: {
  readonly name: string
  readonly value: string
  readonly onChoose: (value: string) => void
}) {
  const input = useRef<HTMLInputElement>(null)
  const fit = () => {
    if (input.current)
      input.current.style.inlineSize = `${Math.max(1, input.current.value.length)}ch`
  }
  // Overwrite what the user is typing only when the value changes.
  useLayoutEffect(() => {
    if (input.current) input.current.value = value
    fit()
  }, [value])
  return (
    <span class="word">
      <input
        ref={input}
        class="shown"
        aria-label={name}
        inputMode="numeric"
        onInput={fit}
        onChange={(event) => onChoose(event.currentTarget.value.trim())}
      />
    </span>
  )
}
