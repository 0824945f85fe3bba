import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'
import { HeaderDecoder, HpackError } from '@quorate/primitives/http2/header-decoder'
import { grpcMessageDetail, grpcStatusDetail, grpcStatusName } from './grpc-words.ts'
import { carriesHeaders, contentOf, type Frame, FrameReader, integerOf } from './http2-frames.ts'
import {
  overlapping,
  type ProtocolReader,
  type SegmentWords,
  type Side,
  type Span,
  textOf,
} from './segment-words.ts'

type Fields = ReadonlyMap<string, string>

/** The frames of one stream in one segment. */
interface StreamPart {
  /** The method of gRPC, such as `Txn`, or that of HTTP with the path. */
  readonly name: string
  /** The headers and trailers among these frames. */
  readonly fields: Fields
  /** The beginning of the first DATA frame that is not empty. */
  readonly data: string | undefined
}

const errorNames =
  `NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT STREAM_CLOSED
  FRAME_SIZE_ERROR REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM INADEQUATE_SECURITY
  HTTP_1_1_REQUIRED`.split(/\s+/)
/** The peers may agree on any limits, so these only bound the work. */
const limits = { maxTableBytes: 2 ** 20, maxHeaderBytes: 2 ** 20 }

/** Puts HTTP/2 and gRPC into words. It finds the frames at once, but decodes their headers only if it is asked for words. */
export class Http2Words implements ProtocolReader {
  readonly #directions = { client: new Direction('client'), server: new Direction('server') }

  read(side: Side, bytes: string): boolean {
    return this.#directions[side].reader.read(bytes)
  }

  wordsOf(side: Side, span: Span): SegmentWords[] {
    const { client, [side]: direction } = this.#directions
    const frames = overlapping(direction.reader.frames, span)
    for (const one of [client, direction]) one.decodeHeaders()
    const streams = new Map<number, Frame[]>()
    for (const frame of frames.filter(belongsToMessage))
      streams.set(frame.stream, [...(streams.get(frame.stream) ?? []), frame])
    const words = [...streams].map(([stream, own]) =>
      streamWords(side, client.firstHeaders.get(stream), own, direction.fieldsOf(own)),
    )
    const goAway = frames.find(({ type }) => type === frameTypes.goAway)
    if (goAway)
      words.push({ label: 'HTTP/2 GOAWAY', detail: errorName(goAway.payload.slice(4, 8)) })
    return words.length > 0 || frames.length === 0
      ? words
      : [{ label: controlLabel(frames), detail: '' }]
  }
}

/** What one side has written. HPACK compresses each header block against those before it. */
class Direction {
  readonly reader: FrameReader
  /** By stream. */
  readonly firstHeaders = new Map<number, Fields>()
  readonly #fieldsByFrame = new Map<Frame, Fields>()
  readonly #decoder = new HeaderDecoder(limits)
  #framesDecoded = 0
  /** The frames of a header block that has not ended yet. */
  #block: Frame[] = []

  constructor(side: Side) {
    this.reader = new FrameReader(side)
  }

  fieldsOf(frames: readonly Frame[]): Fields {
    return new Map(frames.flatMap((frame) => [...(this.#fieldsByFrame.get(frame) ?? [])]))
  }

  decodeHeaders(): void {
    for (; ; this.#framesDecoded += 1) {
      const frame = this.reader.frames[this.#framesDecoded]
      if (frame === undefined || !this.reader.isComplete(frame)) return
      if (!carriesHeaders(frame)) continue
      this.#block.push(frame)
      if (frame.flags & flags.endHeaders) this.#decodeBlock(this.#block.splice(0))
    }
  }

  #decodeBlock(frames: readonly Frame[]): void {
    const block = Uint8Array.from(frames.map(contentOf).join(''), (byte) => byte.charCodeAt(0))
    try {
      const fields = new Map(this.#decoder.decode(block))
      const { type, stream } = frames[0]!
      if (type !== frameTypes.headers) return
      for (const frame of frames) this.#fieldsByFrame.set(frame, fields)
      if (!this.firstHeaders.has(stream)) this.firstHeaders.set(stream, fields)
    } catch (error) {
      // A program under test may send anything. Its frames are then described without their headers.
      if (!(error instanceof HpackError)) throw error
    }
  }
}

function belongsToMessage(frame: Frame): boolean {
  return frame.type === frameTypes.data || frame.type === frameTypes.reset || carriesHeaders(frame)
}

function streamWords(
  side: Side,
  request: Fields | undefined,
  frames: readonly Frame[],
  fields: Fields,
): SegmentWords {
  const isGrpc = request?.get('content-type')?.startsWith('application/grpc') ?? false
  const [method, path = ''] = [request?.get(':method'), request?.get(':path')]
  const name =
    textOf(isGrpc ? path.slice(path.lastIndexOf('/') + 1) : `${method ?? ''} ${path}`) ||
    `stream ${frames[0]!.stream}`
  const data = frames
    .filter(({ type }) => type === frameTypes.data)
    .map(contentOf)
    .find(Boolean)
  const reset = frames.find(({ type }) => type === frameTypes.reset)
  const part = { name, fields, data }
  // A server that has answered may reset the stream with NO_ERROR, only to end the request.
  if (reset && (integerOf(reset.payload) !== 0 || frames.length === 1))
    return { label: `${name} reset`, detail: errorName(reset.payload) }
  return isGrpc ? grpcWords(side, part) : httpWords(side, part)
}

function grpcWords(side: Side, { name, fields, data }: StreamPart): SegmentWords {
  const detail = grpcMessageDetail(data ?? '')
  if (side === 'client')
    return { label: data === undefined && fields.size === 0 ? `${name} end` : name, detail }
  const status = fields.get('grpc-status')
  if (status !== undefined && status !== '0')
    return {
      label: `${name} ${grpcStatusName(status)}`,
      detail: grpcStatusDetail(fields.get('grpc-message') ?? ''),
    }
  const kind = data !== undefined ? 'reply' : status === undefined ? 'headers' : 'OK'
  return { label: `${name} ${kind}`, detail }
}

function httpWords(side: Side, { name, fields, data }: StreamPart): SegmentWords {
  const detail = textOf(data ?? '') ?? ''
  if (fields.has(':method')) return { label: name, detail }
  const status = textOf(fields.get(':status') ?? '')
  const body = side === 'client' ? 'data of' : 'data for'
  return {
    label: `${status ? `${status} for` : data === undefined ? 'end of' : body} ${name}`,
    detail,
  }
}

function controlLabel(frames: readonly Frame[]): string {
  const frame = frames.find(({ type }) => type === frameTypes.ping || type === frameTypes.settings)
  if (frame === undefined)
    return frames[0]!.type === frameTypes.windowUpdate ? 'HTTP/2 window update' : 'HTTP/2 frame'
  const name = frame.type === frameTypes.ping ? 'ping' : 'settings'
  return `HTTP/2 ${name}${frame.flags & flags.acknowledge ? ' ack' : ''}`
}

function errorName(code: string): string {
  return errorNames[integerOf(code)] ?? ''
}
