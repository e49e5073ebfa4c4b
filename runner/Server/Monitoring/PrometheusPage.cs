using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Threading;

namespace Testbed.Server.Monitoring;

/// <summary>
/// Writes a meter's observable instruments and histograms in the text format of Prometheus. OpenTelemetry's
/// exporter for that is a prerelease, and its SDK has a fixed number of series for each instrument.
/// </summary>
internal sealed class PrometheusPage : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly List<Buckets> _histograms = [];
    private readonly Lock _lock = new();
    private StringBuilder _text = new();
    private bool _hasNames;
    private Family? _current;    // the family whose header was written last

    /// <param name="meter">Its histograms must have one label, with a string as its value.</param>
    public PrometheusPage(Meter meter)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter == meter)
            {
                var buckets = instrument is Histogram<double> histogram ? new Buckets(histogram) : null;
                _histograms.AddRange(buckets is null ? [] : [buckets]);
                listener.EnableMeasurementEvents(instrument, buckets ?? new Family(instrument));
            }
        };
        _listener.SetMeasurementEventCallback<long>(
            (_, value, tags, family) =>
            {
                if (_hasNames || !HasName(tags))
                {
                    Begin((Family)family!, "", tags).Append(value).Append('\n');
                }
            });
        _listener.SetMeasurementEventCallback<double>((_, value, tags, family) =>
        {
            if (family is Buckets buckets)
            {
                buckets.Add(tags[0], value);
            }
            else
            {
                Begin((Family)family!, "", tags).Append(Text(value)).Append('\n');
            }
        });
        _listener.Start();
    }

    /// <param name="hasNames">False to leave out the series that name a topic or a group.</param>
    public string Write(bool hasNames = true)
    {
        lock (_lock)
        {
            _hasNames = hasNames;
            _text.Clear();
            _text.Append(hasNames ? "" : "# The series of topics and groups need Describe on the cluster.\n");
            _current = null;
            _listener.RecordObservableInstruments();
            _histograms.ForEach(Write);
            var page = _text.ToString();
            _text = new();    // a kept buffer would count as the node's stored state
            return page;
        }
    }

    public void Dispose() => _listener.Dispose();

    private static bool HasName(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var tag in tags)
        {
            if (tag.Key is "topic" or "group" or "consumergroup" or "subject")
            {
                return true;
            }
        }
        return false;
    }

    private static string Text(object? value) => Convert.ToString(value, CultureInfo.InvariantCulture)!;

    private void Write(Buckets histogram)
    {
        foreach (var series in histogram.Series.Values)
        {
            var (label, count) = (series.Label, 0L);
            for (var i = 0; i < series.Counts.Length; i++)
            {
                count += series.Counts[i];
                Begin(histogram, "_bucket", [label, new("le", histogram.Le[i])]).Append(count).Append('\n');
            }
            Begin(histogram, "_sum", [label]).Append(Text(series.Sum)).Append('\n');
            Begin(histogram, "_count", [label]).Append(count).Append('\n');
        }
    }

    /// <summary>Writes a line up to its value, after the family's header if that is missing.</summary>
    private StringBuilder Begin(Family family, string end, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        _text.Append(family == _current ? "" : family.Header).Append(family.Name).Append(end);
        _current = family;
        for (var i = 0; i < tags.Length; i++)
        {
            var label = Text(tags[i].Value);
            if (label.AsSpan().ContainsAny('\\', '"', '\n'))
            {
                label = label.Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("\n", "\\n");
            }
            _text.Append(i == 0 ? '{' : ',').Append(tags[i].Key).Append("=\"").Append(label).Append('"');
        }
        return _text.Append(tags.IsEmpty ? " " : "} ");
    }

    /// <summary>The text that all series of an instrument share.</summary>
    private class Family
    {
        public Family(Instrument instrument)
        {
            var (suffix, type) = instrument switch
            {
                ObservableCounter<long> or ObservableCounter<double> => ("_total", "counter"),
                Histogram<double> => ("", "histogram"),
                _ => ("", "gauge"),
            };
            Name = instrument.Name.Replace('.', '_') + suffix;
            Header = $"# HELP {Name} {instrument.Description}\n# TYPE {Name} {type}\n";
        }

        public string Name { get; }

        public string Header { get; }
    }

    /// <summary>Only one thread may record, because the counts are not updated atomically.</summary>
    private sealed class Buckets(Histogram<double> histogram) : Family(histogram)
    {
        private readonly double[] _bounds = [.. histogram.Advice!.HistogramBucketBoundaries!];
        private BucketSeries? _last;

        /// <summary>The values of the label `le`, which names each bucket's upper bound.</summary>
        public string[] Le => field ??= [.. _bounds.Select(static it => Text(it)), "+Inf"];

        public ConcurrentDictionary<string, BucketSeries> Series { get; } = new(StringComparer.Ordinal);

        public void Add(KeyValuePair<string, object?> label, double value)
        {
            var series = _last;
            if (!ReferenceEquals(series?.Label.Value, label.Value)
                && !Series.TryGetValue((string)label.Value!, out series))
            {
                series = Series[(string)label.Value!] = new BucketSeries(label, new long[Le.Length]);
            }
            _last = series!;
            var index = 0;
            while (index < _bounds.Length && value > _bounds[index])
            {
                index++;
            }
            _last.Counts[index]++;
            _last.Sum += value;
        }
    }

    private sealed record BucketSeries(KeyValuePair<string, object?> Label, long[] Counts)
    {
        public double Sum { get; set; }
    }
}
