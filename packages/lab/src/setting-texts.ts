/** One setting of a scenario as text: the name of its command-line flag, and its value. */
export type SettingText = readonly [name: string, text: string]

/**
 * The settings in the fragment of a page's address: `#protocol=raft&nodes=5&chaos&seed=7`.
 * @throws RangeError if the address has an invalid escape
 */
export function settingsOf(fragment: string): SettingText[] {
  const parts = fragment
    .replace(/^#/, '')
    .split('&')
    .filter((part) => part !== '')
  return parts.map((part) => {
    const [name = '', ...text] = part.split('=')
    return [decoded(name), decoded(text.join('='))]
  })
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw new RangeError(
      `the address has '${text}': copy all of the link, or write a literal % as %25`,
    )
  }
}

/** The fragment of these settings, without `#`. It escapes only what an address must escape. */
export function fragmentOf(settings: readonly SettingText[]): string {
  const parts = settings.map(([name, text]) => {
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
export function textOf(settings: readonly SettingText[], name: string): string | undefined {
  return settings.find(([other]) => other === name)?.[1]
}

/** Replaces one setting in its position, or removes it if the text is empty. */
export function withSetting(
  settings: readonly SettingText[],
  name: string,
  text: string,
): readonly SettingText[] {
  const index = settings.findIndex(([other]) => other === name)
  const changed: readonly SettingText[] = text === '' ? [] : [[name, text]]
  if (index < 0) return [...settings, ...changed]
  return [
    ...settings.slice(0, index),
    ...changed,
    ...settings.slice(index).filter(([other]) => other !== name),
  ]
}

/** Adds the version of the format if a link of 0.8 with the same settings would mean another run. */
export function withVersion(settings: readonly SettingText[]): readonly SettingText[] {
  const isNeeded = ([name, text]: SettingText) =>
    name === 'chaos' || name === 'exact' || (name === 'fault' && /@[0.]+(?![\d.])/.test(text))
  return settings.some(isNeeded) ? withSetting(settings, 'version', '2') : settings
}
