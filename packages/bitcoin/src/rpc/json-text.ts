import { Amount } from './amount.ts'

/**
 * Like `JSON.stringify`, but writes amounts with eight decimals as Bitcoin Core does, which a JavaScript
 * number cannot preserve.
 */
export function jsonText(value: unknown): string {
  if (value instanceof Amount) return value.toString()
  if (Array.isArray(value)) return `[${value.map((item) => jsonText(item ?? null)).join(',')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null)
  const members: string[] = []
  for (const [name, member] of Object.entries(value)) {
    if (member !== undefined) members.push(`${JSON.stringify(name)}:${jsonText(member)}`)
  }
  return `{${members.join(',')}}`
}
