/** A computation that can pause. One step should take about a millisecond at most. */
export type Steps<T = void> = Generator<void, T>

export const itemsPerStep = 2_048
/** Also the number of characters per step. It is a multiple of the element size of every typed array. */
export const bytesPerStep = 128 << 10

export function* forEachInSteps<T>(items: readonly T[], visit: (item: T) => void): Steps {
  for (let i = 0; i < items.length; i += 1) {
    if (i > 0 && i % itemsPerStep === 0) yield
    visit(items[i] as T)
  }
}

/** Splits a long text between code points, so that each piece can be encoded by itself. */
export function* piecesOfText(text: string): Generator<string, void> {
  for (let start = 0, end = 0; start < text.length; start = end) {
    end = start + bytesPerStep
    if ((text.codePointAt(end - 1) ?? 0) > 0xffff) end += 1
    yield text.slice(start, end)
  }
}

export function* copyingBytes(source: Uint8Array, target: Uint8Array, offset: number): Steps {
  for (let start = 0; start < source.length; start += bytesPerStep) {
    if (start > 0) yield
    target.set(source.subarray(start, start + bytesPerStep), offset + start)
  }
}
