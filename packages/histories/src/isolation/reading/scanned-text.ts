/** Where the host has a `TextEncoder`, it copies ASCII much faster than a loop does. */
declare const TextEncoder:
  | undefined
  | (new () => { encodeInto(text: string, bytes: Uint8Array): { read: number; written: number } })

const encoder = typeof TextEncoder === 'undefined' ? undefined : new TextEncoder()

/** Stands for every character that is not ASCII. None of them has a meaning in JSON or EDN. */
const other = 0xff

/** The text that the fast paths scan, with its character codes as bytes, which are faster to read. */
export class ScannedText {
  text = ''
  /** A line break follows the text, at which every loop of the fast paths stops. */
  codes = new Uint8Array(0)

  set(text: string): void {
    const { length } = text
    if (this.codes.length <= length) this.codes = new Uint8Array(2 * length + 1)
    const { codes } = this
    const copied = encoder?.encodeInto(text, codes)
    if (copied?.read !== length || copied.written !== length) {
      for (let i = 0; i < length; i++) codes[i] = Math.min(text.charCodeAt(i), other)
    }
    codes[length] = 0x0a
    this.text = text
  }
}
