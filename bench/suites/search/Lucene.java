import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.lucene.analysis.core.WhitespaceAnalyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.*;
import org.apache.lucene.index.*;
import org.apache.lucene.search.*;
import org.apache.lucene.store.*;
import org.apache.lucene.util.BytesRef;

/**
 * The Lucene 8 peer of text.ts. Its arguments are a file with a document in each
 * line and a directory for the index. It answers each line, the kind of result and then
 * queries, with a line of JSON.
 */
class Lucene {
  public static void main(String[] args) throws IOException {
    Directory directory = new MMapDirectory(Path.of(args[1]));
    Double addUs = DirectoryReader.indexExists(directory) ? null : build(directory, args[0]);
    long bytes = 0;
    for (String file : directory.listAll()) bytes += directory.fileLength(file);
    IndexSearcher searcher = new IndexSearcher(DirectoryReader.open(directory));
    // The rounds repeat their queries.
    searcher.setQueryCache(null);
    System.out.println("{\"addUs\":" + addUs + ",\"bytes\":" + bytes + "}");

    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] queries = line.split(",");
      long matches = 0;
      long startNs = threadCpuNs();
      for (int at = 1; at < queries.length; at++) {
        matches += search(searcher, queries[0], queryOf(queries[at].split(" ")));
      }
      double us = (threadCpuNs() - startNs) / 1e3 / (queries.length - 1);
      System.out.println("{\"us\":" + us + ",\"matches\":" + matches + "}");
    }
  }

  static long threadCpuNs() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  /** Indexes and merges on this thread. Returns the microseconds per document. */
  static double build(Directory directory, String path) throws IOException {
    boolean isPlain;
    try (BufferedReader lines = Files.newBufferedReader(Path.of(path))) {
      isPlain = lines.readLine().split("\t").length == 2;
    }
    IndexWriterConfig config = new IndexWriterConfig(isPlain ? new WhitespaceAnalyzer() : new EnglishAnalyzer())
        .setRAMBufferSizeMB(256)
        .setMergeScheduler(new SerialMergeScheduler());
    long startNs = threadCpuNs();
    int count = 0;
    try (IndexWriter writer = new IndexWriter(directory, config);
        BufferedReader lines = Files.newBufferedReader(Path.of(path))) {
      for (String line; (line = lines.readLine()) != null; count++) {
        String[] values = line.split("\t");
        Document document = new Document();
        document.add(new StringField("key", values[0], Field.Store.NO));
        document.add(new SortedDocValuesField("key", new BytesRef(values[0])));
        // A query of AiKv searches all text fields, and a phrase may span them.
        document.add(new TextField("text", isPlain ? values[1] : values[1] + " " + values[2], Field.Store.NO));
        if (!isPlain) {
          document.add(new StringField("category", values[3], Field.Store.NO));
          document.add(new LongPoint("price", Long.parseLong(values[4])));
          document.add(new NumericDocValuesField("price", Long.parseLong(values[4])));
        }
        writer.updateDocument(new Term("key", values[0]), document);
      }
      writer.forceMerge(1);
    }
    return (threadCpuNs() - startNs) / 1e3 / count;
  }

  /** Counts all matches, reads the keys of the best ten, or both. */
  static long search(IndexSearcher searcher, String result, Query query) throws IOException {
    if (result.equals("count")) return searcher.count(query);
    // A term's count is known without a scan, so the search for its best ten may skip.
    boolean isTerm = query instanceof TermQuery;
    boolean maySkip = isTerm || result.equals("top");
    TopScoreDocCollector best = TopScoreDocCollector.create(10, maySkip ? 10 : Integer.MAX_VALUE);
    searcher.search(query, best);
    LeafReader segment = searcher.getIndexReader().leaves().get(0).reader();
    for (ScoreDoc hit : best.topDocs().scoreDocs) {
      SortedDocValues keys = segment.getSortedDocValues("key");
      keys.advanceExact(hit.doc);
      keys.lookupOrd(keys.ordValue()).utf8ToString();
    }
    return isTerm && result.equals("both") ? searcher.count(query) : best.getTotalHits();
  }

  static Query queryOf(String[] words) {
    return switch (words[0]) {
      case "term" -> word(words[1]);
      case "and" -> both(word(words[1]), word(words[2]), BooleanClause.Occur.MUST);
      case "or" -> both(word(words[1]), word(words[2]), BooleanClause.Occur.SHOULD);
      case "phrase" -> new PhraseQuery("text", words[1], words[2]);
      case "range" -> range(words[1], words[2]);
      case "tagRange" -> both(
          new TermQuery(new Term("category", words[1])),
          range(words[2], words[3]),
          BooleanClause.Occur.MUST);
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  static Query word(String word) {
    return new TermQuery(new Term("text", word));
  }

  static Query both(Query one, Query other, BooleanClause.Occur occur) {
    return new BooleanQuery.Builder().add(one, occur).add(other, occur).build();
  }

  static Query range(String from, String to) {
    long min = Long.parseLong(from);
    long max = Long.parseLong(to);
    return new IndexOrDocValuesQuery(
        LongPoint.newRangeQuery("price", min, max),
        NumericDocValuesField.newSlowRangeQuery("price", min, max));
  }
}
