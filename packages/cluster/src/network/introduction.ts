import {
  bool,
  bytes,
  decode,
  encode,
  type Infer,
  natural,
  option,
  struct,
} from '@quorate/protocol-api'

/** What a node says about itself in the handshake. */
const Introduction = struct({
  /** Its `MemberIdentity`; empty if it has no `PeerAuthorizer`. */
  identity: bytes,
  /** Its `RunReport`. */
  runs: option(bytes),
  maxSessions: option(natural),
  hasTls: bool,
})
export type Introduction = Infer<typeof Introduction>

/** Before this wire version, an introduction is only the identity. */
const firstVersion = 4

export function encodeIntroduction(version: number, introduction: Introduction): Uint8Array {
  return version < firstVersion ? introduction.identity : encode(Introduction, introduction)
}

/** @throws DecodeError */
export function decodeIntroduction(version: number, encoded: Uint8Array): Introduction {
  return version < firstVersion
    ? { identity: encoded, runs: undefined, maxSessions: undefined, hasTls: false }
    : decode(Introduction, encoded)
}
