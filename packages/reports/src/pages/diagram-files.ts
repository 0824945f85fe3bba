import type { MessageDiagram } from '../diagram/message-diagram.ts'
import { svgDiagram } from '../diagram/svg-diagram.ts'
import { OutputFile } from '../output/output-file.ts'
import { type DiagramPage, diagramPage } from './diagram-page.ts'

/** The files that a diagram is written to, besides the terminal. */
export interface DiagramFlags {
  readonly svg?: string
  readonly html?: string
}

/**
 * The files of a diagram. They are opened at the beginning, so that a command fails before its work,
 * not after.
 */
export class DiagramFiles {
  readonly #svg: OutputFile | undefined
  readonly #html: OutputFile | undefined

  /** @throws UsageError if a file cannot be written */
  constructor({ svg, html }: DiagramFlags) {
    this.#svg = svg === undefined ? undefined : new OutputFile(svg)
    try {
      this.#html = html === undefined ? undefined : new OutputFile(html)
    } catch (error) {
      this.#svg?.discard()
      throw error
    }
  }

  get areWanted(): boolean {
    return this.#svg !== undefined || this.#html !== undefined
  }

  /** @throws UsageError if the disk is full */
  write(diagram: MessageDiagram, about: DiagramPage): void {
    this.#svg?.write(Buffer.from(`${svgDiagram(diagram)}\n`))
    this.#html?.write(Buffer.from(diagramPage(diagram, about)))
  }

  /** Writes another page in place of the diagram's, if a page is wanted. */
  writePage(page: () => string): void {
    this.#html?.write(Buffer.from(page()))
  }

  /** Deletes the files that were begun and not written. */
  discard(): void {
    this.#svg?.discard()
    this.#html?.discard()
  }
}

/** @throws UsageError if a file cannot be written */
export function writeDiagram(
  diagram: MessageDiagram,
  flags: DiagramFlags,
  about: DiagramPage,
): void {
  const files = new DiagramFiles(flags)
  try {
    files.write(diagram, about)
  } finally {
    files.discard()
  }
}
