import { BookOpen, type LucideIcon, MessageSquareText, StickyNote, TriangleAlert, Wrench } from 'lucide-preact'

/** The name and the icon of each kind of item. */
export const KINDS: Readonly<Record<string, readonly [name: string, Icon: LucideIcon]>> = {
  fix: ['Fix', Wrench],
  guide: ['Guide', BookOpen],
  pitfall: ['Pitfall', TriangleAlert],
  note: ['Note', StickyNote],
  qa: ['Answer', MessageSquareText],
}

/** An item of a newer release may have another kind. */
export const kindOf = (kind: string): readonly [name: string, Icon: LucideIcon] => KINDS[kind] ?? [kind, StickyNote]
