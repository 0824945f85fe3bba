import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** Sends the bytes so that the server reads them in two chunks, as it does when they span two TCP segments. */
export async function writeInTwoParts(port: number, bytes: Buffer, offset: number): Promise<void> {
  const socket = connect(port, '127.0.0.1').resume()
  socket.on('error', () => socket.destroy())
  for (const part of [bytes.subarray(0, offset), bytes.subarray(offset)]) {
    socket.write(part)
    await sleep(500)
  }
  socket.destroy()
}
