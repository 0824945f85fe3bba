import type { Recording } from '@quorate/lab-recorder'

/** A window of a long run, compressed to about 45 bytes per event. */
export interface CompressedWindow extends Pick<Recording, 'fromMicros' | 'toMicros' | 'isOver'> {
  readonly bytes: ArrayBuffer
}

export async function compress(recording: Recording): Promise<CompressedWindow> {
  const { fromMicros, toMicros, isOver } = recording
  const stream = new Response(JSON.stringify(recording)).body?.pipeThrough(
    new CompressionStream('deflate'),
  )
  return { fromMicros, toMicros, isOver, bytes: await new Response(stream).arrayBuffer() }
}

/** Avoids `Response`, which would resolve in a later task and let the page draw one more frame of the old window. */
export async function decompress({ bytes }: CompressedWindow): Promise<Recording> {
  const { readable, writable } = new DecompressionStream('deflate')
  const writer = writable.getWriter()
  void writer.write(new Uint8Array(bytes))
  void writer.close()
  const reader = readable.getReader()
  const decoder = new TextDecoder()
  let text = ''
  for (let piece = await reader.read(); !piece.done; piece = await reader.read())
    text += decoder.decode(piece.value, { stream: true })
  return JSON.parse(text)
}
