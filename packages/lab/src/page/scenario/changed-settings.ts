import type { Setting } from '../../setting-texts.ts'

/** Replaces one setting in its position, or removes it if the text is empty. */
export function withSetting(
  settings: readonly Setting[],
  name: string,
  text: string,
): readonly Setting[] {
  const place = settings.findIndex(([other]) => other === name)
  const changed: readonly Setting[] = text === '' ? [] : [[name, text]]
  if (place < 0) return [...settings, ...changed]
  return [
    ...settings.slice(0, place),
    ...changed,
    ...settings.slice(place).filter(([other]) => other !== name),
  ]
}
