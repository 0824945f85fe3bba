import {
  hasSeparateNonce,
  mayHaveNonceInText,
} from '@quorate/core/experiments/scenario/submit-command'

/** One setting of a scenario as text: the name of its command-line flag, and its value. */
export type Setting = readonly [name: string, text: string]

const nonceInText = 'nonce-in-text'

/**
 * Up to version 0.8, a final ` #N` of a scripted transaction was its nonce. Since then, an address with such a text says
 * `nonce-in-text=false`, so an address that says nothing is an earlier one.
 */
function lacksNonceInText(settings: readonly Setting[]): boolean {
  const requests = settings.flatMap(([name, text]) => (name === 'request' ? text : []))
  return (
    textOf(settings, nonceInText) === undefined &&
    requests.some(mayHaveNonceInText) &&
    !requests.some(hasSeparateNonce)
  )
}

/** Whether the run takes a final ` #N` of a transaction as its nonce, as those of version 0.8 do. */
export function hasNonceInText(settings: readonly Setting[]): boolean {
  return textOf(settings, nonceInText) !== undefined
}

/**
 * The settings in the fragment of a page's address: `#protocol=raft&nodes=5&chaos&seed=7`.
 * @throws RangeError if the address has an invalid escape
 */
export function settingsOf(fragment: string): Setting[] {
  const parts = fragment
    .replace(/^#/, '')
    .split('&')
    .filter((part) => part !== '')
  const settings = parts.map((part): Setting => {
    const [name = '', ...text] = part.split('=')
    return [decoded(name), decoded(text.join('='))]
  })
  if (lacksNonceInText(settings)) return [...settings, [nonceInText, '']]
  return settings.filter(([name, text]) => name !== nonceInText || text !== 'false')
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw new RangeError(`the address has '${text}': write a literal % as %25`)
  }
}

/** The fragment of these settings, without `#`. It escapes only what an address must escape. */
export function fragmentOf(settings: readonly Setting[]): string {
  const stated: readonly Setting[] = lacksNonceInText(settings) ? [[nonceInText, 'false']] : []
  const parts = [...settings, ...stated].map(([name, text]) => {
    const encodedName = encodeURIComponent(name.toWellFormed())
    return text === '' ? encodedName : `${encodedName}=${readablyEncoded(text)}`
  })
  return parts.join('&')
}

function readablyEncoded(text: string): string {
  return encodeURIComponent(text.toWellFormed()).replace(/%(?:2B|2C|2F|3A|3D|40)/g, (code) =>
    decodeURIComponent(code),
  )
}

/** The text of the first setting with this name. */
export function textOf(settings: readonly Setting[], name: string): string | undefined {
  return settings.find(([other]) => other === name)?.[1]
}

/** Replaces one setting in its position, or removes it if the text is empty. */
export function withSetting(
  settings: readonly Setting[],
  name: string,
  text: string,
): readonly Setting[] {
  const index = settings.findIndex(([other]) => other === name)
  const changed: readonly Setting[] = text === '' ? [] : [[name, text]]
  if (index < 0) return [...settings, ...changed]
  return [
    ...settings.slice(0, index),
    ...changed,
    ...settings.slice(index).filter(([other]) => other !== name),
  ]
}
