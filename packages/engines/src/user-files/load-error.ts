import { basename } from 'node:path'
import { thrownText } from '@quorate/core/model'

/** What to do about errors whose own message does not say. */
const advice: readonly (readonly [RegExp, string])[] = [
  [/module '\..*' does not provide an export/, "To pass on a type, write 'export type'"],
  [/Cannot find package '[@~]\//, 'The paths of tsconfig.json are not read: use a relative path'],
]

/** Why a user's file could not be loaded, with the location and the way forward if they are known. */
export function loadErrorText(error: unknown): string {
  if (!(error instanceof Error)) return thrownText(error)
  // A file with a syntax error never runs, so Node.js names the location ahead of the stack.
  const [, location] = /^(\S+:\d+)\n/.exec(error.stack ?? '') ?? []
  const reason =
    error instanceof SyntaxError && location !== undefined
      ? `${error.message.trimEnd()}, at ${basename(location.replace(/\?.*:/, ':'))}`
      : thrownText(error)
  const [, wayForward] = advice.find(([pattern]) => pattern.test(reason)) ?? []
  const text = `${error.name}: ${reason}${wayForward ? `. ${wayForward}` : ''}`
  return text.replace(/\?quorate=\d+/g, '').replace(/\s*\n\s*/g, ' ')
}
