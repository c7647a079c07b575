export { isPrivatePage, itemsOfPage, type PageItem, type Topic, topicsOfPage } from './items.ts'
export {
  bodyOfItem,
  frontAndBodyOf,
  frontOfItem,
  isPageOf,
  type ItemContent,
  type ItemPage,
  pageText,
  readItemPage,
} from './item-page.ts'
