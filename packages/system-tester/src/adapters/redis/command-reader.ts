/** Longer arguments are values or scripts, which no refusal depends on. */
const maxKeptCharacters = 64

/** Finds the commands in what a client sends, which may be split at any byte. It cuts long arguments short. */
export class CommandReader {
  #line = ''
  #words: string[] = []
  /** How many arguments of the current command have not begun. */
  #missingWords = 0
  /** How much of the current argument is still to come, including the line break after it. */
  #missingBytes = 0

  /** Returns the commands that these bytes complete. */
  read(bytes: Buffer): string[][] {
    const commands: string[][] = []
    for (let at = 0; at < bytes.length; ) {
      at = this.#missingBytes > 0 ? this.#readWord(bytes, at) : this.#readLine(bytes, at)
      if (this.#words.length > 0 && this.#missingWords === 0 && this.#missingBytes === 0)
        commands.push(this.#words.splice(0))
    }
    return commands
  }

  #readWord(bytes: Buffer, start: number): number {
    const word = this.#words.pop() ?? ''
    const keptBytes = Math.min(this.#missingBytes - '\r\n'.length, maxKeptCharacters - word.length)
    this.#words.push(word + bytes.toString('latin1', start, start + Math.max(0, keptBytes)))
    const length = Math.min(this.#missingBytes, bytes.length - start)
    this.#missingBytes -= length
    return start + length
  }

  #readLine(bytes: Buffer, start: number): number {
    const end = bytes.indexOf('\n', start)
    this.#line += bytes.toString('latin1', start, end < 0 ? bytes.length : end)
    if (end < 0) return bytes.length
    const line = this.#line
    this.#line = ''
    // Redis closes a connection on which a length is malformed, so what follows does not matter.
    const length = Math.max(0, Number.parseInt(line.slice(1), 10) || 0)
    if (this.#missingWords > 0) {
      this.#missingWords -= 1
      this.#missingBytes = length + '\r\n'.length
      this.#words.push('')
    } else if (line.startsWith('*')) this.#missingWords = length
    else this.#words = inlineWords(line)
    return end + 1
  }
}

/** A command may also be one line, as a person types it. */
function inlineWords(line: string): string[] {
  return Array.from(line.matchAll(/(["'])(.*?)\1|\S+/g), ([whole, , quoted]) => quoted ?? whole)
}
